// Runs the tests of one class that is written for Spring's embedded Kafka. The pom runs all.
plugins {
    java
}

repositories {
    mavenCentral()
    mavenLocal()
}

dependencies {
    implementation(platform("org.springframework.boot:spring-boot-dependencies:4.2.1"))
    implementation("org.springframework.boot:spring-boot-starter-kafka")
    testImplementation("org.springframework.boot:spring-boot-starter-test")
    testImplementation("org.springframework.kafka:spring-kafka-test")
    testImplementation("org.junit.platform:junit-platform-launcher")
    testImplementation("io.highwater:highwater-spring-kafka-test:0.11.0")
}

sourceSets.test {
    java.include("**/embedded/AnnotationTest.java", "**/embedded/Brokers.java")
}

tasks.test {
    useJUnitPlatform()
    systemProperty("highwater.spring.enabled", System.getProperty("highwater.spring.enabled", "true"))
    filter.includeTestsMatching("*WithoutContext")
}
