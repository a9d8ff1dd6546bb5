<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>sampo</groupId>
    <artifactId>sampo-parent</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>sampo-pekko</artifactId>
  <name>Sampo for Pekko</name>
  <description>Leases, service discovery, Cluster Bootstrap, health checks and durable state of Apache Pekko on Sampo or etcd.</description>

  <properties>
    <maven.compiler.release>${application.release}</maven.compiler.release>
    <module.classes>${pekko.classes}</module.classes>
  </properties>

  <dependencies>
    <dependency>
      <groupId>sampo</groupId>
      <artifactId>sampo-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <!-- named here so that it is as near to the application as the older one of gRPC -->
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
      <version>${protobuf.version}</version>
    </dependency>

    <!-- Pekko is that of the application. It needs these modules for the parts that it uses. -->
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-actor-typed_${scala.binary}</artifactId>
      <version>${pekko.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-cluster_${scala.binary}</artifactId>
      <version>${pekko.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- leases -->
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-coordination_${scala.binary}</artifactId>
      <version>${pekko.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- the durable state store; it brings Pekko Persistence -->
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-query_${scala.binary}</artifactId>
      <version>${pekko.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- service discovery -->
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-discovery_${scala.binary}</artifactId>
      <version>${pekko.discovery.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- Cluster Bootstrap; it brings Pekko Management, for health checks -->
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-management-cluster-bootstrap_${scala.binary}</artifactId>
      <version>${pekko.management.version}</version>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <sourceDirectory>../../src/main/java</sourceDirectory>
    <resources>
      <resource>
        <directory>../../src/main/resources</directory>
        <includes>
          <include>sampo-pekko.conf</include>
        </includes>
      </resource>
    </resources>
  </build>
</project>
