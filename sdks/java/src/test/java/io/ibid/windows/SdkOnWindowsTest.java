package io.ibid.windows;

import io.ibid.testkit.WindowsJvm;
import io.ibid.testkit.Wine;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Runs this module's tests of files and sockets on the JDK for Windows, under Wine. */
@Tag("long")
@EnabledIfSystemProperty(named = WindowsJvm.PROPERTY, matches = ".+")
class SdkOnWindowsTest {
    private static final String CLASSES = """
            DittoAttachmentTest
            EncryptionTest
            acceptance.DeleteStoreAcceptanceTest
            acceptance.StartAcceptanceTest
            """;

    @BeforeAll
    static void requireWine() throws Exception {
        Wine.require();
    }

    @Test
    void the_tests_pass(@TempDir(factory = WindowsJvm.OnDrive.class) Path folder) throws Exception {
        WindowsJvm.assertTestsPass(folder, CLASSES);
    }
}
