<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>sampo</groupId>
    <artifactId>sampo-parent</artifactId>
    <version>0.6.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>sampo-spring-boot-starter</artifactId>
  <name>Sampo for Spring Boot</name>
  <description>A client of Sampo or etcd with health, metrics and locks for Spring Boot.</description>

  <dependencies>
    <dependency>
      <groupId>sampo</groupId>
      <artifactId>sampo-grpc</artifactId>
      <version>${project.version}</version>
    </dependency>
  </dependencies>
</project>
