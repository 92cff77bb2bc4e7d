package io.ibid.suite;

import java.util.List;
import java.util.Map;

/** The ways to run a test class. A pass counts only for its own variant. */
enum TestVariant {
    DEFAULT,
    ALONE,
    /** Only the tests that are not tagged {@code slow}. A default pass includes them. */
    QUICK("-Dibid.tags.excluded=long | slow", "-Dibid.test.jvms=1"),
    ONLY_LONG("-Dibid.tags.excluded=!long"),
    ONLY_LONG_ALONE("-Dibid.tags.excluded=!long"),
    FEW_STORMS("-Dibid.tags.excluded=never", "-Dibid.storms=50"),
    ON_ROCKSDB,
    ON_IMAGE,
    ON_LINKED,
    ON_WINDOWS,
    ON_ARM;

    @SuppressWarnings("ImmutableEnumChecker") // List.of returns an immutable list
    private final List<String> options;

    TestVariant(String... options) {
        this.options = List.of(options);
    }

    List<String> options() {
        return options;
    }

    /** Returns the variables for the processes that the tests start. */
    Map<String, String> variables() {
        return this == ON_ROCKSDB ? Map.of("IBID_STORE", "rocksdb") : Map.of();
    }

    /** Returns whether the tests run on this module, which their own need not depend on. */
    boolean runsOn(MavenModule module) {
        return switch (this) {
            case ON_ROCKSDB -> module.folder().equals("sdks/java-rocksdb");
            case ON_IMAGE, ON_LINKED, ON_WINDOWS, ON_ARM -> module.folder().equals("hosts/native");
            default -> false;
        };
    }

    /** Returns whether Surefire's execution {@code alone} runs it, which has the tests with that tag. */
    boolean isAlone() {
        return this == ALONE || this == ONLY_LONG_ALONE;
    }
}
