package io.ibid.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.peer.runtime.folder.Conversion;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.server.RealServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class CopiedFolderTest {
    private static final String HOLD = "/api/v5/auth/hold";

    @TempDir
    private Path root;

    private static String hold(Path data) {
        try (RealServer server = new RealServer(data)) {
            return server.call("GET", HOLD, null).body();
        }
    }

    @Test
    void a_copy_holds_its_feeds_until_the_release() throws IOException {
        Path original = root.resolve("original");
        Path copy = root.resolve("copy");
        try (RealServer server = new RealServer(original)) {
            String feed =
                    "{'name':'orders','collection':'c','sink':{'type':'webhook','url':'" + server.uri("/sink") + "'}}";
            assertThat(server.call("POST", "/api/v5/feeds", feed).statusCode()).isEqualTo(201);
        }
        try (Stream<Path> files = Files.walk(original)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(original.relativize(file)));
            }
        }

        Conversion.run(DatabaseOptions.server(original.resolve("demo"), "demo"), StoreKind.SORTED_FILES);
        assertThat(hold(original)).contains("\"isHeld\":false");
        assertThat(hold(copy)).contains("\"isHeld\":true", "orders");
        try (RealServer server = new RealServer(copy)) {
            assertThat(server.call("GET", HOLD, null).body()).contains("\"isHeld\":true");
            assertThat(server.call("DELETE", HOLD, null).statusCode()).isEqualTo(200);
        }
        assertThat(hold(copy)).contains("\"isHeld\":false");
    }
}
