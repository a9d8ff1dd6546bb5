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
  <artifactId>sampo-bom</artifactId>
  <packaging>pom</packaging>
  <name>Sampo BOM</name>
  <description>The versions of Sampo's artifacts, and of the libraries that they need.</description>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>sampo</groupId>
        <artifactId>sampo</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>sampo</groupId>
        <artifactId>sampo-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>sampo</groupId>
        <artifactId>sampo-java</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>sampo</groupId>
        <artifactId>sampo-pekko</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-bom</artifactId>
        <version>${protobuf.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
