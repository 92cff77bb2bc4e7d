package io.ibid.scenarios.js;

import io.ibid.scenarios.DriverProgram;
import io.ibid.scenarios.Sdk;
import io.ibid.testkit.NpmPackage;
import io.ibid.testkit.Programs;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The npm package, in Node on the Wasm. */
public final class JavaScriptSdk extends Sdk {
    public JavaScriptSdk() {
        super("js");
    }

    @Override
    public Set<String> labels() {
        return Set.of("js", "wasm");
    }

    @Override
    protected DriverProgram build(Path output) throws Exception {
        return new DriverProgram(
                List.of(
                        Programs.requireNode().toString(),
                        sources().resolve("test/support/driver.mjs").toString(),
                        NpmPackage.build().resolve("dist/index.js").toString()),
                Map.of());
    }
}
