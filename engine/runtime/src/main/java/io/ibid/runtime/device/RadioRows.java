package io.ibid.runtime.device;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.value.Value;
import io.ibid.runtime.radio.Radio;
import io.ibid.runtime.radio.RadioStatus;
import java.util.List;
import java.util.Locale;

/** The rows about radios in {@code system:transports_info}. */
public final class RadioRows {
    private RadioRows() {}

    static List<Value.Struct> of(List<RadioStatus> radios) {
        return radios.stream().filter(RadioRows::isListed).map(RadioRows::row).toList();
    }

    private static boolean isListed(RadioStatus radio) {
        return switch (radio.state()) {
            case STOPPED, DISABLED -> false;
            case NO_DRIVER -> radio.isRequested();
            case NO_CREDENTIAL, STARTING, BLOCKED, ON -> true;
        };
    }

    private static Value.Struct row(RadioStatus radio) {
        return ComputedCollection.row(radio.kind().transport(), describe(radio));
    }

    /** Returns the value of a radio's row. */
    public static Value describe(RadioStatus radio) {
        ConnectionFailure failure = radio.lastDialFailure();
        List<Value> problems = radio.problems().stream()
                .map(Radio.Problem::cause)
                .<Value>map(Value::of)
                .toList();
        return Value.Struct.builder()
                .put("state", Value.of(radio.state().name().toLowerCase(Locale.ROOT)))
                .put("problems", new Value.Array(problems))
                .put("heard", sightings(radio.heard()))
                .put("lost", sightings(radio.lost()))
                .put("strangers", Value.of(radio.strangers()))
                .put("last_error", failure == null ? Value.NULL : Value.of(failure.text()))
                .build();
    }

    private static Value sightings(List<RadioStatus.Sighting> sightings) {
        return new Value.Array(sightings.stream()
                .<Value>map(sighting -> Value.Struct.builder()
                        .put("address", Value.of(sighting.address()))
                        .put("key_prefix", Value.of(sighting.keyPrefix()))
                        .put("rssi", Value.of(sighting.rssi()))
                        .put("age_ms", Value.of(sighting.ageMs()))
                        .build())
                .toList());
    }
}
