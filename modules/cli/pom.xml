<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>sampo</groupId>
    <artifactId>sampo-part</artifactId>
    <version>0.7.0-SNAPSHOT</version>
    <relativePath>../part/pom.xml</relativePath>
  </parent>
  <artifactId>sampo-cli</artifactId>
  <name>Sampo commands</name>
  <description>The commands of the program sampo, and the tools behind them.</description>

  <dependencies>
    <dependency>
      <groupId>sampo</groupId>
      <artifactId>sampo-member</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>sampo</groupId>
      <artifactId>sampo-member</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>sampo</groupId>
      <artifactId>sampo-core</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <version>${logback.version}</version>
    </dependency>
  </dependencies>
</project>
