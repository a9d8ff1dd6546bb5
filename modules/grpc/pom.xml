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
  <artifactId>sampo-grpc</artifactId>
  <name>Sampo over gRPC</name>
  <description>The client of Sampo and etcd for endpoints, without Pekko and Scala.</description>

  <dependencies>
    <dependency>
      <groupId>sampo</groupId>
      <artifactId>sampo-client</artifactId>
      <version>${project.version}</version>
      <exclusions>
        <!-- 9 MB for rare certificates; the client says when it needs them (sampo.tls.BouncyCastle) -->
        <exclusion>
          <groupId>org.bouncycastle</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- sampo-client leaves it to Pekko to bring this. -->
    <dependency>
      <groupId>com.typesafe</groupId>
      <artifactId>config</artifactId>
      <version>${config.version}</version>
    </dependency>
  </dependencies>
</project>
