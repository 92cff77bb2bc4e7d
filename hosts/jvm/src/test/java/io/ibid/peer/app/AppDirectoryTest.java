package io.ibid.peer.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.io.File;
import org.junit.jupiter.api.Test;

class AppDirectoryTest {
    @Test
    void only_a_path_without_a_root_lies_below_the_folder_of_the_app() {
        File apps = new File("/apps");
        assertThat(AppDirectory.resolve(apps, "shop", new File("/data/shop")).toFile())
                .isEqualTo(new File("/data/shop").getAbsoluteFile());
        assertThat(AppDirectory.resolve(apps, "shop", new File("data/shop")).toFile())
                .isEqualTo(new File("/apps/data/shop").getAbsoluteFile());
    }

    /** Every system rejects a zero byte. Windows also rejects a colon and a trailing space. */
    @Test
    void a_path_that_the_system_rejects_is_a_validation_error() {
        assertThatThrownBy(() -> AppDirectory.resolve(new File("apps"), "shop", new File("till\0")))
                .isInstanceOfSatisfying(
                        IbidException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.VALIDATION))
                .hasMessageContainingAll("till", "not a valid path");
    }
}
