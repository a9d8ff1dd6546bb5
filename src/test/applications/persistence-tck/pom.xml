<?xml version="1.0" encoding="UTF-8"?>
<!-- Pekko's TCK for journals and snapshot stores. It needs ScalaTest, so it is no part of the build's own tests. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>application</groupId>
    <artifactId>application</artifactId>
    <version>1</version>
  </parent>
  <artifactId>persistence-tck</artifactId>

  <dependencies>
    <dependency>
      <groupId>sampo</groupId>
      <artifactId>sampo-pekko</artifactId>
      <version>${sampo.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-typed_2.13</artifactId>
      <version>1.7.0</version>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-tck_2.13</artifactId>
      <version>1.7.0</version>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-nop</artifactId>
      <version>2.0.20</version>
    </dependency>
  </dependencies>

  <build>
    <sourceDirectory>src</sourceDirectory>
  </build>
</project>
