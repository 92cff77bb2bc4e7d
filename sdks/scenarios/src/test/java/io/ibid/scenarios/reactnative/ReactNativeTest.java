package io.ibid.scenarios.reactnative;

import io.ibid.scenarios.ScenarioSuite;
import org.junit.jupiter.api.Tag;

@Tag("long")
final class ReactNativeTest extends ScenarioSuite {
    ReactNativeTest() {
        super(new ReactNativeSdk());
    }
}
