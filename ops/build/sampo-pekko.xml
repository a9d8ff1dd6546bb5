<?xml version="1.0" encoding="UTF-8"?>
<!-- The pom of sampo-pekko. The build fills in the versions and installs it beside the jar. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>sampo</groupId>
  <artifactId>sampo-pekko</artifactId>
  <version>${project.version}</version>
  <name>Sampo for Pekko</name>
  <description>Leases, service discovery, Cluster Bootstrap, health checks and durable state of Apache Pekko on Sampo or etcd.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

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
</project>
