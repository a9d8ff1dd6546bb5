<?xml version="1.0" encoding="UTF-8"?>
<!-- An application with nothing but sampo-grpc -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>application</groupId>
    <artifactId>application</artifactId>
    <version>1</version>
  </parent>
  <artifactId>grpc-only</artifactId>

  <dependencies>
    <dependency>
      <groupId>sampo</groupId>
      <artifactId>sampo-grpc</artifactId>
      <version>${sampo.version}</version>
    </dependency>
  </dependencies>

  <build>
    <sourceDirectory>src</sourceDirectory>
  </build>
</project>
