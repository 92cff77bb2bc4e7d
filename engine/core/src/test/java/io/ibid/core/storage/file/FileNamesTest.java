package io.ibid.core.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class FileNamesTest {
    @Test
    void a_numbered_name_has_only_digits_between_its_prefix_and_suffix() {
        assertThat(List.of(
                        "j-1.wal",
                        "j-007.wal",
                        "j-.wal",
                        "j--1.wal",
                        "j-1a.wal",
                        "j-٣.wal",
                        "k-1.wal",
                        "j-1.wal~",
                        "j-",
                        ""))
                .filteredOn(name -> FileNames.isNumbered(name, "j-", ".wal"))
                .containsExactly("j-1.wal", "j-007.wal");
    }

    @Test
    void only_canonical_positive_longs_are_accepted() {
        assertThat(List.of("1", "10", "9".repeat(18), "9".repeat(19), "0", "01", "+1", "-1", "1-2", "٣", ""))
                .filteredOn(FileNames::isPositiveNumber)
                .containsExactly("1", "10", "9".repeat(18));
    }
}
