pluginManagement {
    repositories {
        mavenCentral()
        google()
    }
}

dependencyResolutionManagement {
    repositories {
        // ./ibid install puts Ibid here.
        exclusiveContent {
            forRepository { mavenLocal() }
            filter { includeGroup("io.ibid") }
        }
        mavenCentral()
        google()
    }
}

rootProject.name = "Tasks"
include(":app")
