package io.ibid.scenarios.windows;

import io.ibid.scenarios.ScenarioSuite;
import org.junit.jupiter.api.Tag;

@Tag("long")
final class CppOnWindowsTest extends ScenarioSuite {
    CppOnWindowsTest() {
        super(new CppOnWindows());
    }
}
