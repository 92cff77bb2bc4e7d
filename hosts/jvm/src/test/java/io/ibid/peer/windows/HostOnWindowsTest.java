package io.ibid.peer.windows;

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
class HostOnWindowsTest {
    private static final String CLASSES = """
            peer.app.AppDirectoryTest
            peer.discovery.NeighbourFileTest
            peer.logging.LogFilesTest
            peer.runtime.folder.DeviceKeyTest
            peer.runtime.folder.DirectoryLockTest
            peer.runtime.folder.FileBlobsTest
            peer.runtime.folder.FolderResidenceTest
            peer.runtime.folder.RestoredFolderTest
            peer.transport.ConnectionFailureTest
            peer.transport.TransportTest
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
