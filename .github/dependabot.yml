# Each ecosystem gets one pull request a month. The SDKs for C#, Dart, Flutter and Swift have no dependencies.
version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /dev/site/api, /examples/java, /examples/service, /hosts/native/image]
    schedule: { interval: monthly }
    groups:
      maven: { patterns: ["*"] }
    ignore:
      - { dependency-name: "io.ibid:*" }
      # Apps with Kotlin 2.0 could not read these, or what they compile.
      - { dependency-name: "org.jetbrains.kotlin:kotlin-maven-*", versions: ["[2.5,)"] }
      - { dependency-name: "org.jetbrains.kotlin:kotlin-reflect", versions: ["[2.2,)"] }
      - { dependency-name: "org.jetbrains.kotlin:kotlin-stdlib", versions: ["[2.2,)"] }
      - { dependency-name: "org.jetbrains.kotlinx:kotlinx-coroutines-*", versions: ["[1.11,)"] }
      - { dependency-name: "org.jetbrains.kotlinx:kotlinx-serialization-*", versions: ["[1.9,)"] }
      # Version 3 takes the nodes of Jackson 3.
      - { dependency-name: "com.networknt:json-schema-validator", versions: ["[3,)"] }
      # 2.54 rejects the lookahead with which ./ibid test checks only changed files, and its wider checks need a review of the sources.
      - { dependency-name: "com.google.errorprone:error_prone_core", versions: ["[2.50,)"] }
      # The builder 25.0.4 refuses to run on an earlier update of JDK 25.
      - { dependency-name: "org.graalvm.nativeimage:svm", versions: ["[25.0.4,)"] }
      # These versions choose the Android releases that are tested.
      - { dependency-name: "org.robolectric:android-all*" }

  - package-ecosystem: gradle
    directory: /examples/android
    schedule: { interval: monthly }
    groups:
      gradle: { patterns: ["*"] }
    ignore:
      # Version 9.2 needs a newer Gradle than conda-forge has for the tests.
      - { dependency-name: com.android.application, versions: ["[9.2,)"] }
      - { dependency-name: "io.ibid:*" }

  - package-ecosystem: npm
    directories:
      - /dev/bench/native/peers
      - /dev/bench/web
      # TypeDoc needs TypeScript 6.
      - /dev/site/api
      - /examples/inspections
      - /examples/node
      - /examples/react-native
      - /sdks/js
      - /sdks/js/test/support/runners
      # The web templates must name these versions. vue-tsc and the stable mode of svelte-check need TypeScript 6.
      - /sdks/js/test/support/templates
      - /sdks/node
    schedule: { interval: monthly }
    groups:
      npm: { patterns: ["*"] }
    ignore:
      # The SDK may use only what Node 26 has.
      - { dependency-name: "@types/node", versions: [">=27"] }
      # The benchmark mounts express-pouchdb, which is an app of Express 4.
      - { dependency-name: express, versions: [">=5"] }
      # Version 3 lacks the server that the benchmark runs.
      - { dependency-name: y-websocket, versions: [">=3"] }

  # The examples for Rust and Go resolve only beside an unpacked release. They use the libraries of their SDKs.
  - package-ecosystem: cargo
    directories: [/dev/bench/native/reads/rust, /sdks/rust, /sdks/rust/tests/app, /sdks/rust/tests/libraries]
    schedule: { interval: monthly }
    groups:
      cargo: { patterns: ["*"] }

  - package-ecosystem: gomod
    directories: [/dev/bench/native/reads/go, /sdks/go, /sdks/go/tests]
    schedule: { interval: monthly }
    groups:
      go: { patterns: ["*"] }

  - package-ecosystem: pip
    directories: [/dev/site, /dev/site/api, /sdks/python]
    schedule: { interval: monthly }
    groups:
      python: { patterns: ["*"] }

  - package-ecosystem: docker
    directory: /examples/deploy
    schedule: { interval: monthly }
    groups:
      images: { patterns: ["*"] }
    ignore:
      - { dependency-name: ibid }
      # The image keeps to a Java with long-term support.
      - { dependency-name: eclipse-temurin, update-types: ["version-update:semver-major"] }

  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
    groups:
      actions: { patterns: ["*"] }
