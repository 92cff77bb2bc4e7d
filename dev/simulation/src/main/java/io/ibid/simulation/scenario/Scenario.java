package io.ibid.simulation.scenario;

/** A script that replaces the random actions of a run's busy phase. */
@FunctionalInterface
public interface Scenario {
    void play(ScenarioDriver driver);
}
