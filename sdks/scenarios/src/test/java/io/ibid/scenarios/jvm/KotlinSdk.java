package io.ibid.scenarios.jvm;

import io.ibid.scenarios.DriverProgram;
import io.ibid.scenarios.Sdk;
import io.ibid.testkit.Reads;
import java.io.File;
import java.nio.file.Path;

/** The Kotlin SDK. Maven compiles its driver with that module's tests. */
@Reads("sdks/kotlin/target/test-classes")
public final class KotlinSdk extends Sdk {
    public KotlinSdk() {
        super("kotlin");
    }

    @Override
    protected DriverProgram build(Path output) {
        Path classes = sources().resolve("target/test-classes");
        return JavaSdk.program(
                System.getProperty("java.class.path") + File.pathSeparator + classes, "io.ibid.kotlin.DriverKt");
    }
}
