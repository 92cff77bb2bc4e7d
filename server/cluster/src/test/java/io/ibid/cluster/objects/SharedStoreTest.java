package io.ibid.cluster.objects;

import static io.ibid.cluster.objects.store.ObjectThreshold.OBJECT_RETRY_MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.Tuning;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedStoreTest {
    private final ClusterKey key = ClusterKey.random();
    private Agreement agreement = new MemoryAgreement();

    @TempDir
    Path folder;

    private SharedStore connect(String name) {
        return SharedStore.connect(new FolderStore(folder.resolve(name)), key, agreement, false);
    }

    @Test
    void aServerWithAnotherStoreIsRefused() {
        connect("shared");

        assertThatThrownBy(() -> connect("local"))
                .hasMessageContainingAll(
                        folder.resolve("local") + " is not this cluster's",
                        folder.resolve("shared").toString());

        assertThat(folder.resolve("local")).doesNotExist();
    }

    @Test
    void aStoreMayMoveAndIsNotUsedWhileItIsAway() throws IOException {
        SharedStore running = connect("mount");
        Files.move(folder.resolve("mount"), folder.resolve("elsewhere"));

        assertThatThrownBy(running::files).hasMessageContaining("is not this cluster's");
        assertThat(connect("elsewhere").files()).isNotNull();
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
    @Tag("slow")
    void onlyARestartOutlastsAHungStoreWhoseCallsThenFailAtOnceUntilItIsBack() {
        connect("mount");
        try (Tuning.Scope scope = Tuning.production().with(OBJECT_RETRY_MS, 300).install()) {
            HangingStore first = new HangingStore(folder.resolve("mount"));
            first.hang();
            assertThatThrownBy(() -> SharedStore.connect(first, key, agreement, false))
                    .hasMessageContaining("no response within")
                    .isInstanceOfSatisfying(
                            IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.STORE_BACKEND));

            HangingStore mount = new HangingStore(folder.resolve("mount"));
            mount.hang();
            SharedStore restarted = SharedStore.connect(mount, key, agreement, true);
            Wait.until("the open circuit", () -> catchThrowable(restarted::requireAvailable) != null);
            int calls = mount.hungCalls.get();
            assertThatThrownBy(restarted::files).hasMessageContaining("no response within");
            assertThat(mount.hungCalls).hasValue(calls);

            try (Tuning.Scope patient = Tuning.production().install()) {
                mount.resume();
                restarted.probe();
                assertThat(restarted.outage()).isNull();
                assertThat(restarted.files().list("any/")).isEmpty();
            }
            restarted.close();
        }
        assertThatThrownBy(() -> SharedStore.connect(new FolderStore(folder.resolve("other")), key, agreement, true))
                .hasMessageContaining("is not this cluster's");
    }
}
