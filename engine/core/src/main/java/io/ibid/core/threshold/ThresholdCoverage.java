package io.ibid.core.threshold;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Records which sides of which thresholds the code has reached, over any number of runs. Thread-safe. */
public final class ThresholdCoverage {
    private final Set<Threshold> within = ConcurrentHashMap.newKeySet();
    private final Set<Threshold> beyond = ConcurrentHashMap.newKeySet();

    void add(Threshold threshold, boolean isBeyond) {
        Set<Threshold> side = isBeyond ? beyond : within;
        if (!side.contains(threshold)) {
            side.add(threshold);
        }
    }

    public boolean wasCrossed(Threshold threshold) {
        return beyond.contains(threshold);
    }

    /** Returns one line for each of these thresholds that was reached on only one side, or on none. */
    public List<String> gaps(Threshold... thresholds) {
        List<String> gaps = new ArrayList<>();
        for (Threshold threshold : thresholds) {
            if (!beyond.contains(threshold)) {
                gaps.add(threshold.name() + (within.contains(threshold) ? " was never crossed" : " was never asked"));
            } else if (!within.contains(threshold)) {
                gaps.add(threshold.name() + " was always crossed");
            }
        }
        return gaps;
    }
}
