package io.ibid.scenarios.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Command;
import io.ibid.testkit.NpmPackage;
import io.ibid.testkit.Programs;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the JavaScript tests that need {@code @ibid/native}. */
@Tag("slow")
final class NodePackageTest {
    @Test
    void the_tests_of_the_native_package_pass(@TempDir Path folder) throws Exception {
        Path node = Programs.requireNode22();
        NpmPackage.build();

        Command.Result result = NpmPackage.command(node, node, "--test", "test/native/native.test.mjs")
                .with("IBID_NATIVE_PACKAGE", NodeSdk.packNative(folder))
                .run();

        assertThat(result.code()).as(result.output()).isZero();
    }
}
