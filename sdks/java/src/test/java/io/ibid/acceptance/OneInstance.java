package io.ibid.acceptance;

import io.ibid.Ditto;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** The base of the tests of one open instance. A test can open further instances beside it. */
abstract class OneInstance {
    @TempDir
    Path directory;

    Peers peers;
    Ditto ditto;

    @BeforeEach
    void open() {
        peers = new Peers(directory);
        ditto = peers.open("a");
    }

    @AfterEach
    void close() {
        peers.close();
    }
}
