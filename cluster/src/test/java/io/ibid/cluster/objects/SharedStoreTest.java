package io.ibid.cluster.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.objects.store.FolderStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedStoreTest {
    private final ClusterKey key = ClusterKey.random();
    private Agreement agreement = new MemoryAgreement();

    @TempDir
    Path folder;

    private SharedStore connect(String name) {
        return SharedStore.connect(name == null ? null : new FolderStore(folder.resolve(name)), key, agreement);
    }

    @Test
    void aServerWithAnotherStoreOrWithNoneIsRefused() {
        connect("shared");

        assertThatThrownBy(() -> connect("local"))
                .hasMessageContainingAll(
                        folder.resolve("local") + " is not this cluster's",
                        folder.resolve("shared").toString());
        assertThatThrownBy(() -> connect(null)).hasMessageContaining("start this server with --object-store");
        assertThat(folder.resolve("local")).doesNotExist();
    }

    @Test
    void aStoreMayMoveAndIsNotUsedWhileItIsAway() throws IOException {
        SharedStore running = connect("mount");
        Files.move(folder.resolve("mount"), folder.resolve("elsewhere"));

        assertThatThrownBy(running::files).hasMessageContaining("is not this cluster's");
        assertThat(connect("elsewhere").isConfigured()).isTrue();
    }

    @Test
    void serversThatStartTogetherAgreeOnOneMarker() {
        agreement = new MemoryAgreement() {
            private boolean isFirst = true;

            @Override
            public String propose(String name, String value) {
                if (isFirst) {
                    isFirst = false;
                    connect("shared");
                }
                return super.propose(name, value);
            }
        };

        connect("shared");

        assertThat(folder.resolve("shared").resolve(key.clusterId()).toFile().list())
                .hasSize(1);
    }

    @Test
    void aRunningServerWithoutAStoreLearnsThatTheClusterHasGotOne() {
        SharedStore without = connect(null);
        assertThat(without.exists()).isFalse();

        connect("shared");

        assertThat(without.exists()).isTrue();
        assertThatThrownBy(without::files).hasMessageContaining("--object-store");
    }
}
