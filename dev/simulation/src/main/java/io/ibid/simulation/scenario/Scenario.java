package io.ibid.simulation.scenario;

/** What happens in a run, step by step, before all is fixed and becomes calm. */
@FunctionalInterface
public interface Scenario {
    void play(Stage stage);
}
