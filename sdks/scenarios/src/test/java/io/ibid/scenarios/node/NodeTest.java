package io.ibid.scenarios.node;

import io.ibid.scenarios.ScenarioSuite;

final class NodeTest extends ScenarioSuite {
    NodeTest() {
        super(new NodeSdk());
    }
}
