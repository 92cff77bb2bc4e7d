package io.ibid.peer.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.io.File;
import org.junit.jupiter.api.Test;

class AppDirectoryTest {
    /** Every system rejects a zero byte. Windows also rejects a colon and a trailing space. */
    @Test
    void a_path_that_the_system_rejects_is_a_validation_error() {
        assertThatThrownBy(() -> AppDirectory.resolve(new File("apps"), "shop", new File("till\0")))
                .isInstanceOfSatisfying(
                        IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.VALIDATION))
                .hasMessageContainingAll("till", "not a valid path");
    }
}
