package io.ibid.simulation.scenario;

/** What happens in a world, step by step, before all is mended and becomes calm. */
@FunctionalInterface
public interface Scenario {
    void play(Stage stage);
}
