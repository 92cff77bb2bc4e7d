package io.ibid.scenarios.windows;

import io.ibid.scenarios.ScenarioSuite;
import org.junit.jupiter.api.Tag;

@Tag("long")
final class GoOnWindowsTest extends ScenarioSuite {
    GoOnWindowsTest() {
        super(new GoOnWindows());
    }
}
