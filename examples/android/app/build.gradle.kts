plugins {
    id("com.android.application")
    id("org.jetbrains.kotlin.plugin.compose")
    id("org.jetbrains.kotlin.plugin.serialization")
}

android {
    namespace = "com.example.tasks"
    compileSdk = 37
    defaultConfig {
        minSdk = 26
        targetSdk = 37
        versionCode = 1
        versionName = "1.0"
    }
    compileOptions {
        sourceCompatibility = JavaVersion.VERSION_17
        targetCompatibility = JavaVersion.VERSION_17
    }
    buildFeatures.compose = true
    buildTypes {
        release {
            // Ibid brings its own rules for R8.
            isMinifyEnabled = true
            proguardFiles(getDefaultProguardFile("proguard-android-optimize.txt"))
            // Enough to try the app. Publish it with a key of your own.
            signingConfig = signingConfigs.getByName("debug")
        }
    }
}

// The app and the server read the same schema.
val copySchema = tasks.register<Copy>("copySchema") {
    from(rootProject.file("schema.dql"))
    into("src/main/assets")
}
tasks.named("preBuild") { dependsOn(copySchema) }

// Checks the app's statements against that schema, before the tests.
val lintStatements = tasks.register<Exec>("lintStatements") {
    commandLine("ibid", "lint", "--schema", "../schema.dql", "src/main")
    mustRunAfter(copySchema)
}
tasks.withType<Test>().configureEach { dependsOn(lintStatements) }

dependencies {
    implementation("io.ibid:ibid-android:0.7.0")

    implementation(platform("androidx.compose:compose-bom:2026.09.00")) // Compose 1.13 needs the SDK of API 37.1.
    implementation("androidx.compose.material3:material3")
    implementation("androidx.activity:activity-compose:1.13.1")
    implementation("androidx.lifecycle:lifecycle-runtime-compose:2.11.1")

    testImplementation("androidx.compose.ui:ui-test-junit4")
    testImplementation("androidx.test.espresso:espresso-core:3.7.0")
    testImplementation("org.robolectric:robolectric:4.18.1")
}

android.testOptions.unitTests {
    isIncludeAndroidResources = true
    all {
        it.maxHeapSize = "2g"
        it.jvmArgs("--add-opens=java.base/java.io=ALL-UNNAMED", "--add-opens=java.base/jdk.internal.access=ALL-UNNAMED")
    }
}
