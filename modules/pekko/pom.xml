<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>sampo</groupId>
    <artifactId>sampo-parent</artifactId>
    <version>0.7.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>sampo-pekko</artifactId>
  <name>Sampo for Pekko</name>
  <description>Leases, service discovery, Cluster Bootstrap, health checks and persistence of Apache Pekko on Sampo or etcd.</description>

  <properties>
    <maven.compiler.release>${application.release}</maven.compiler.release>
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
    <!-- named here so that it stays in an application that also has sampo-grpc, which excludes it -->
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <version>${bouncycastle.version}</version>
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
    <!-- the journal and the durable state store; it brings Pekko Persistence -->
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

    <!-- tests -->
    <dependency>
      <groupId>sampo</groupId>
      <artifactId>sampo-client</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <version>${junit.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <version>${junit.platform.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <version>${assertj.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <version>${awaitility.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>net.jqwik</groupId>
      <artifactId>jqwik</artifactId>
      <version>${jqwik.version}</version>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
