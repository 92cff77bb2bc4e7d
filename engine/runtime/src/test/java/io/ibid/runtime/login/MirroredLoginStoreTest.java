package io.ibid.runtime.login;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MirroredLoginStoreTest {
    private static final byte[] ANN = "{\"userId\":\"ann\"}".getBytes(UTF_8);
    private static final byte[] BEN = "{\"userId\":\"ben\"}".getBytes(UTF_8);

    private static final class MemoryStore implements LoginStore {
        byte[] content;
        boolean isFull;

        @Override
        public byte[] read() {
            return content;
        }

        @Override
        public void write(byte[] next) throws IOException {
            if (isFull) {
                throw new IOException("No space left on device");
            }
            content = next.clone();
        }

        @Override
        public void delete() {
            content = null;
        }
    }

    private final MemoryStore primary = new MemoryStore();
    private final MemoryStore copy = new MemoryStore();
    private final LoginStore store = new MirroredLoginStore(primary, copy);

    @BeforeEach
    void logIn() throws IOException {
        store.write(ANN);
    }

    @Test
    void any_damage_to_one_file_changes_nothing() {
        for (MemoryStore file : List.of(primary, copy)) {
            byte[] intact = file.content;
            for (int at = 0; at < intact.length; at++) {
                file.content = Arrays.copyOf(intact, at);
                assertThat(store.read()).isEqualTo(ANN);
                file.content = intact.clone();
                file.content[at] ^= 4;
                assertThat(store.read()).isEqualTo(ANN);
            }
            file.delete();
            assertThat(store.read()).isEqualTo(ANN);
            file.content = intact;
        }
    }

    @Test
    void a_write_that_fails_at_either_file_leaves_the_earlier_logins() {
        for (MemoryStore file : List.of(primary, copy)) {
            file.isFull = true;
            assertThatIOException().isThrownBy(() -> store.write(BEN));
            assertThat(store.read()).isEqualTo(ANN);
            file.isFull = false;
        }
    }

    @Test
    void a_repair_restores_either_file() throws IOException {
        for (MemoryStore file : List.of(primary, copy)) {
            byte[] intact = file.content;
            for (byte[] damaged : Arrays.asList(null, BEN)) {
                file.content = damaged;
                store.repair(store.read());
                assertThat(file.content).isEqualTo(intact);
            }
        }
    }

    @Test
    void a_repair_of_intact_files_writes_nothing() {
        primary.isFull = true;
        copy.isFull = true;
        assertThatNoException().isThrownBy(() -> store.repair(store.read()));
    }

    @Test
    void no_file_keeps_a_former_user() throws IOException {
        store.write(BEN);
        assertThat(List.of(primary, copy))
                .allSatisfy(file -> assertThat(file.content).startsWith(BEN));

        store.delete();
        assertThat(primary.content).isNull();
        assertThat(copy.content).isNull();
    }
}
