<?xml version="1.0" encoding="UTF-8"?>
<!-- A gRPC service, whose own dependency decides for gRPC's protobuf 3 -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>application</groupId>
    <artifactId>application</artifactId>
    <version>1</version>
  </parent>
  <artifactId>grpc-service</artifactId>

  <dependencies>
    <dependency>
      <groupId>io.grpc</groupId>
      <artifactId>grpc-protobuf</artifactId>
      <version>1.85.1</version>
    </dependency>
    <dependency>
      <groupId>sampo</groupId>
      <artifactId>sampo-grpc</artifactId>
      <version>${sampo.version}</version>
    </dependency>
  </dependencies>

  <build>
    <sourceDirectory>../grpc-only/src</sourceDirectory>
  </build>
</project>
