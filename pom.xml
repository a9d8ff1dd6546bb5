<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>sampo</groupId>
  <artifactId>sampo-parent</artifactId>
  <version>0.7.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Sampo parent</name>
  <description>The versions and the build that the modules of Sampo share.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>

  <!--
    mvn clean verify        Error Prone, NullAway, the format check and the tests within one JVM;
                            clean, because the compiler skips classes that -Dfast has compiled
    mvn -Dfast test         the inner loop: no Error Prone, no format check
    mvn -Dfast -Dtest=X test  one test class, whatever its tags are
    mvn -Dformat validate   format the sources; Maven itself must run on a JDK 25 for that
    mvn package -DskipTests target/sampo.jar, the program with all of its libraries
    mvn install -DskipTests also the modules, with sources and Javadoc, in the local repository
    mvn deploy -DskipTests -DaltDeploymentRepository=ID::URL    the same in another repository

    docs/internals/architecture.md lists the modules. This pom has no dependencies and no
    dependencyManagement: sampo-bom would pass them on to applications.

    Maven itself may run on JDK 17 or later; the compiler and the tests run on the JDK 25 that
    the toolchains plugin finds in the usual folders. .mvn/jvm.config lets Maven do without the C2
    compiler, which would take most of its processor time.
  -->

  <modules>
    <module>modules/bom</module>
    <module>modules/client</module>
    <module>modules/pekko</module>
    <module>modules/java</module>
    <module>modules/grpc</module>
    <module>modules/spring</module>
    <module>modules/part</module>
    <module>modules/core</module>
    <module>modules/member</module>
    <module>modules/cli</module>
    <module>modules/packaging</module>
    <module>modules/server</module>
    <module>modules/program</module>
    <module>modules/junit</module>
    <module>modules/tooling</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- ops/test runs the static checks in another directory, beside the tests. -->
    <output.directory>target</output.directory>

    <!-- sampo-client and sampo-pekko run on the Java of the application. -->
    <application.release>17</application.release>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
    <!-- Most modules have no test with the name of -Dtest. The last one checks that some test has run, unless -pl leaves it out. -->
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>

    <!--
      docs/internals/testing.md explains the tags. The phase `test` runs the tests without processes;
      ops/test selects others for each of its stages.
    -->
    <excludedGroups>process,torture,long</excludedGroups>
    <!-- The temporary files of tests: a directory below target, which Surefire creates and deletes. -->
    <tempDir>surefire</tempDir>
    <!--
      More options for the JVMs that run tests. The optimizing compiler (C2) would take a third of
      their processor time, so it compiles only what is very busy.
    -->
    <test.jvm>-XX:Tier4InvocationThreshold=50000 -XX:Tier4MinInvocationThreshold=6000 -XX:Tier4CompileThreshold=150000 -XX:Tier4BackEdgeThreshold=400000</test.jvm>

    <!-- The profiles format-check and format run the formatter. -->
    <format.phase>none</format.phase>
    <format.goal>check</format.goal>
    <!-- the oldest JDK on which Maven itself may run -->
    <maven.jdk>17</maven.jdk>

    <scala.binary>2.13</scala.binary>
    <pekko.version>1.7.0</pekko.version>
    <!-- that of Pekko -->
    <config.version>1.4.9</config.version>
    <!-- the oldest versions that sampo.pekko works with; an application has those of its Pekko -->
    <pekko.discovery.version>1.1.3</pekko.discovery.version>
    <pekko.management.version>1.1.1</pekko.management.version>
    <leveldbjni.version>1.8</leveldbjni.version>
    <leveldb.version>0.12</leveldb.version>
    <!-- with 1.86.0, connections are still open a second after their last call in a graceful shutdown (GracefulShutdownTest) -->
    <grpc.version>1.85.1</grpc.version>
    <!-- the newest patch release of the line that grpc-netty brings -->
    <netty.version>4.2.22.Final</netty.version>
    <protobuf.version>4.33.6</protobuf.version>
    <!-- the one that gRPC brings, with which the client works too -->
    <protobuf.oldest.version>3.25.9</protobuf.oldest.version>
    <gson.version>2.15.0</gson.version>
    <picocli.version>4.7.7</picocli.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <prometheus.version>1.10.0</prometheus.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <jctools.version>4.0.7</jctools.version>
    <caffeine.version>3.3.1</caffeine.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <bcrypt.version>0.10.2</bcrypt.version>
    <aws.version>2.61.10</aws.version>
    <jagged.version>1.0.0</jagged.version>
    <jose.version>10.11.1</jose.version>
    <!-- the libraries of the web page; PageFiles names their files -->
    <!-- preact 10.26.5 to 10.28.1 have CVE-2026-22028, and no later one is a WebJar -->
    <preact.version>10.26.4</preact.version>
    <uplot.version>1.6.30</uplot.version>
    <jsdiff.version>8.0.4</jsdiff.version>
    <snakeyaml.version>2.7</snakeyaml.version>
    <guava.version>33.8.0-jre</guava.version>
    <pcollections.version>5.0.0</pcollections.version>
    <jspecify.version>1.0.1</jspecify.version>

    <junit.version>5.14.5</junit.version>
    <junit.platform.version>1.14.5</junit.platform.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.1</awaitility.version>
    <jimfs.version>1.3.2</jimfs.version>
    <jqwik.version>1.9.3</jqwik.version>
    <archunit.version>1.5.1</archunit.version>
    <jetcd.version>0.8.7</jetcd.version>
    <selenium.version>4.55.0</selenium.version>
    <micrometer.version>1.18.1</micrometer.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>

    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <asm.version>9.11.1</asm.version>
    <japicmp.version>1.1.0</japicmp.version>
    <!-- another version may reformat all sources: upgrade it in a commit of its own. Dependabot does not see it -->
    <googlejavaformat.version>2.0.0</googlejavaformat.version>
    <!-- the compiler fails on warnings, so a check that warns is a check that holds -->
    <errorprone.checks>-Xep:RemoveUnusedImports:WARN -Xep:WildcardImport:WARN -Xep:PackageLocation:WARN -Xep:ReturnsNullCollection:WARN -Xep:PatternMatchingInstanceof:WARN -Xep:StatementSwitchToExpressionSwitch:WARN -Xep:ClassName:WARN -Xep:NonFinalStaticField:WARN -Xep:ArrayRecordComponent:OFF -Xep:FutureReturnValueIgnored:OFF -Xep:MissingSummary:OFF -Xep:NonApiType:OFF -Xep:EnumOrdinal:OFF -Xep:StringConcatToTextBlock:OFF -Xep:ReferenceEquality:OFF -Xep:IdentityHashMapUsage:OFF -Xep:JavaLangClash:OFF -Xep:InlineFormatString:OFF -Xep:ClassInitializationDeadlock:OFF</errorprone.checks>
    <nullaway.marked>-XepOpt:NullAway:OnlyNullMarked=true</nullaway.marked>
    <nullaway.checks>-Xep:NullAway:ERROR ${nullaway.marked}</nullaway.checks>
    <errorprone.main>-XepExcludedPaths:.*/generated-sources/.* ${errorprone.checks} ${nullaway.checks}</errorprone.main>
  </properties>

  <build>
    <directory>${output.directory}</directory>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>5.1.14</version>
          <configuration>
            <protoc>${protobuf.version}</protoc>
            <ignoreProjectDependencies>true</ignoreProjectDependencies>
            <embedSourcesInClassOutputs>false</embedSourcesInClassOutputs>
            <plugins>
              <plugin kind="binary-maven">
                <groupId>io.grpc</groupId>
                <artifactId>protoc-gen-grpc-java</artifactId>
                <version>${grpc.version}</version>
              </plugin>
            </plugins>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>generate</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
          <configuration>
            <propertiesEncoding>ISO-8859-1</propertiesEncoding>
          </configuration>
        </plugin>
        <!-- A run of javac is over before the C2 compiler pays, also with Error Prone. -->
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <fork>true</fork>
            <parameters>true</parameters>
            <proc>none</proc>
            <useIncrementalCompilation>true</useIncrementalCompilation>
            <failOnWarning>true</failOnWarning>
            <compilerArgs>
              <arg>-J-XX:TieredStopAtLevel=1</arg>
              <arg>-J-XX:+UseSerialGC</arg>
              <arg>-Xlint:all</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <argLine>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow ${test.jvm} "-Djava.io.tmpdir=${project.build.directory}/${tempDir}"</argLine>
            <trimStackTrace>true</trimStackTrace>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <manifest>
                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
              </manifest>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>build-helper-maven-plugin</artifactId>
          <version>3.9.1</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <!-- It starts the java of the toolchain. -->
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.8.1</version>
          <configuration>
            <executable>java</executable>
          </configuration>
        </plugin>
        <!-- Only the server has an SBOM, but its goal runs in the reactor, where the other modules resolve. -->
        <plugin>
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>2.9.3</version>
          <configuration>
            <skip>true</skip>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <inherited>false</inherited>
        <executions>
          <execution>
            <id>maven-version</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>3.10</version>
                  <message>The build needs Maven 3.10 or later. ./mvnw downloads it, and takes the same arguments as mvn.</message>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>${maven.jdk}</version>
                  <message>For this command, Maven itself must run on JDK ${maven.jdk} or later: set JAVA_HOME.</message>
                </requireJavaVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.3.0</version>
        <executions>
          <execution>
            <goals>
              <goal>select-jdk-toolchain</goal>
            </goals>
            <configuration>
              <version>[25,26)</version>
              <!-- else, with Maven on a JDK 25, plugins start whatever java is on the path -->
              <useJdk>Never</useJdk>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!--
        The protos of the core and of the member. In their modules the plugin would need the fixtures of
        the tests, which mvn compile does not build.
      -->
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <inherited>false</inherited>
        <configuration>
          <importPaths>
            <importPath>modules/client/src/main/proto</importPath>
          </importPaths>
        </configuration>
        <!-- The plugin's cache goes by the id and ignores outputDirectory, so a new directory needs a new id. -->
        <executions>
          <execution>
            <id>default</id>
            <phase>none</phase>
          </execution>
          <execution>
            <id>core</id>
            <goals>
              <goal>generate</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/generated-sources/core</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>member</id>
            <goals>
              <goal>generate</goal>
            </goals>
            <configuration>
              <sourceDirectories>
                <sourceDirectory>modules/member/src/main/proto</sourceDirectory>
              </sourceDirectories>
              <outputDirectory>${project.build.directory}/generated-sources/member</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The formatter, for all modules. It parses with the JDK that runs Maven, and so needs a JDK 25 there. -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <inherited>false</inherited>
        <configuration>
          <lineEndings>UNIX</lineEndings>
          <java>
            <includes>src/**/*.java,modules/*/src/**/*.java,ops/**/*.java</includes>
            <googleJavaFormat>
              <version>${googlejavaformat.version}</version>
              <reflowLongStrings>true</reflowLongStrings>
              <reorderImports>true</reorderImports>
            </googleJavaFormat>
          </java>
        </configuration>
        <executions>
          <execution>
            <id>format</id>
            <phase>${format.phase}</phase>
            <goals>
              <goal>${format.goal}</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-source-plugin</artifactId>
        <version>3.5.0</version>
        <configuration>
          <excludeResources>true</excludeResources>
        </configuration>
        <executions>
          <execution>
            <id>sources</id>
            <goals>
              <goal>jar-no-fork</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <!-- Javadoc is slow, so it runs only when the artifacts are installed, just before that. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-javadoc-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <detectOfflineLinks>false</detectOfflineLinks>
          <doclint>none</doclint>
          <quiet>true</quiet>
          <use>false</use>
          <additionalJOptions>-J-XX:TieredStopAtLevel=1</additionalJOptions>
        </configuration>
        <executions>
          <execution>
            <id>documentation</id>
            <phase>install</phase>
            <goals>
              <goal>jar</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <!-- At the end, so that a build whose tests fail publishes no module. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-install-plugin</artifactId>
        <version>3.2.0</version>
        <configuration>
          <installAtEnd>true</installAtEnd>
        </configuration>
        <executions>
          <execution>
            <id>default-install</id>
            <phase>none</phase>
          </execution>
          <execution>
            <id>after-documentation</id>
            <phase>install</phase>
            <goals>
              <goal>install</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-deploy-plugin</artifactId>
        <version>3.2.0</version>
        <configuration>
          <deployAtEnd>true</deployAtEnd>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>checked</id>
      <activation>
        <property>
          <name>!fast</name>
        </property>
      </activation>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <proc>full</proc>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${errorprone.version}</version>
                  </path>
                  <path>
                    <groupId>com.uber.nullaway</groupId>
                    <artifactId>nullaway</artifactId>
                    <version>${nullaway.version}</version>
                  </path>
                </annotationProcessorPaths>
                <compilerArgs combine.children="append">
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
                  <arg>-J--sun-misc-unsafe-memory-access=allow</arg>
                </compilerArgs>
              </configuration>
              <executions>
                <execution>
                  <id>default-compile</id>
                  <configuration>
                    <compilerArgs combine.children="append">
                      <arg>-Xplugin:ErrorProne ${errorprone.main}</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
                <execution>
                  <id>default-testCompile</id>
                  <configuration>
                    <compilerArgs combine.children="append">
                      <arg>-Xplugin:ErrorProne -XepDisableAllWarnings -Xep:NullAway:OFF ${nullaway.marked}</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- Maven on an older JDK cannot parse the sources. ops/test runs it on a JDK 25. -->
    <profile>
      <id>format-check</id>
      <activation>
        <jdk>[25,)</jdk>
        <property>
          <name>!fast</name>
        </property>
      </activation>
      <properties>
        <format.phase>prepare-package</format.phase>
      </properties>
    </profile>
    <profile>
      <id>format</id>
      <activation>
        <property>
          <name>format</name>
        </property>
      </activation>
      <properties>
        <format.phase>validate</format.phase>
        <format.goal>apply</format.goal>
        <maven.jdk>25</maven.jdk>
      </properties>
    </profile>
    <!-- Tests that open LevelDB without a member leave it to LevelDB JNI to find its library. -->
    <profile>
      <id>linux-arm64</id>
      <activation>
        <os>
          <name>linux</name>
          <arch>aarch64</arch>
        </os>
      </activation>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <systemPropertyVariables>
                  <library.leveldbjni.path>${project.basedir}/../core/${output.directory}/classes/sampo/storage/linux-arm64</library.leveldbjni.path>
                </systemPropertyVariables>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- A test class that is named runs, whatever its tags are. -->
    <profile>
      <id>named-test</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <excludedGroups>none</excludedGroups>
        <!-- runner.ResultListener writes this file, and modules/tooling requires it. -->
        <maven.build.timestamp.format>yyyyMMdd-HHmmss-SSS</maven.build.timestamp.format>
        <test.results>${maven.multiModuleProjectDirectory}/target/named-tests-${maven.build.timestamp}.tsv</test.results>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <systemPropertyVariables>
                  <test.results>${test.results}</test.results>
                </systemPropertyVariables>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!--
      mvn -Dbuilt test runs compiled tests, and changes no class, so that several runs can share a
      build. Maven finds the classes of another module only after its phases, hence they are skipped.
    -->
    <profile>
      <id>built</id>
      <activation>
        <property>
          <name>built</name>
        </property>
      </activation>
      <properties>
        <protobuf.skip>true</protobuf.skip>
        <mdep.skip>true</mdep.skip>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-resources-plugin</artifactId>
              <configuration>
                <skip>true</skip>
              </configuration>
            </plugin>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <skipMain>true</skipMain>
                <skip>true</skip>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
  </profiles>
</project>
