package io.ibid.runtime.diagnosis;

import io.ibid.runtime.radio.Radio.Problem;
import io.ibid.runtime.radio.RadioStatus;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * Explains why a radio does not work, or finds no peer. {@link ConnectionCheck} explains the dials that fail. Radios
 * are enabled by default, so a radio that the user has not requested is reported only if the device has it, and either
 * has no connection or finds its peers on that radio.
 */
final class RadioCheck {
    private final Facts facts;
    private final RadioStatus radio;
    private final String title;

    private RadioCheck(Facts facts, RadioStatus radio) {
        this.facts = facts;
        this.radio = radio;
        this.title = radio.kind().title();
    }

    static List<Finding> findings(Facts facts) {
        return facts.radios().stream()
                .filter(RadioCheck::isTransport)
                .filter(radio ->
                        radio.isRequested() || facts.isAlone() || !radio.heard().isEmpty())
                .flatMap(radio -> new RadioCheck(facts, radio).check())
                .toList();
    }

    /** Returns whether the radio is enabled, and either exists or was requested. */
    static boolean isTransport(RadioStatus radio) {
        return switch (radio.state()) {
            case STOPPED, DISABLED -> false;
            case NO_DRIVER -> radio.isRequested();
            case NO_CREDENTIAL, STARTING, BLOCKED, ON ->
                radio.isRequested()
                        || radio.problems().stream().noneMatch(problem -> problem.kind() == Problem.Kind.NO_ADAPTER);
        };
    }

    private Stream<Finding> check() {
        Stream<Finding> problems = radio.problems().stream().map(this::findingOf);
        return switch (radio.state()) {
            case STOPPED, DISABLED -> Stream.empty();
            case NO_DRIVER -> Stream.of(finding(Cause.NO_RADIO_DRIVER, "This peer has no driver for " + title + "."));
            case NO_CREDENTIAL ->
                facts.login() != Facts.OwnLogin.NO_DEFECT || (!radio.isRequested() && facts.usesNetwork())
                        ? Stream.empty()
                        : Stream.of(finding(
                                Cause.NO_CREDENTIAL,
                                "This peer does not use " + title
                                        + ", because it has neither a shared key nor a login."));
            case STARTING ->
                Stream.of(finding(Cause.CONNECTING, "This peer is still waiting for its " + title + " adapter."));
            case BLOCKED -> problems;
            case ON ->
                facts.isAlone() && radio.heard().isEmpty()
                        ? Stream.concat(problems, Stream.of(whyNobodyIsHeard()))
                        : problems;
        };
    }

    private Finding findingOf(Problem problem) {
        Cause cause = switch (problem.kind()) {
            case NO_ADAPTER -> Cause.NO_RADIO_ADAPTER;
            case SWITCHED_OFF -> Cause.RADIO_OFF;
            case NO_SCAN_PERMISSION, NO_ADVERTISE_PERMISSION -> Cause.RADIO_NOT_PERMITTED;
            case UNAVAILABLE -> Cause.RADIO_UNAVAILABLE;
            case UNSTABLE_LINKS -> Cause.RADIO_UNSTABLE;
            case TRACKABLE -> Cause.RADIO_TRACKABLE;
        };
        Finding finding = finding(cause, problem.cause());
        return problem.remedy().isBlank() ? finding : finding.withRemedy(problem.remedy());
    }

    /**
     * Returns the finding for a radio without neighbours. A peer that was in range earlier has the right key, so
     * foreign advertisements are not given as the cause then.
     */
    private Finding whyNobodyIsHeard() {
        OptionalLong lostMs =
                radio.lost().stream().mapToLong(RadioStatus.Sighting::ageMs).min();
        if (lostMs.isPresent()) {
            String age = lostMs.getAsLong() < 120_000 ? "less than 2 minutes" : Sentences.duration(lostMs.getAsLong());
            return finding(
                    Cause.OUT_OF_RANGE,
                    "The other peers are out of range: this peer last heard one over " + title + " " + age + " ago.");
        }
        if (facts.isFirstSearch()) {
            return finding(Cause.CONNECTING, "This peer has only just begun to search over " + title + ".");
        }
        return radio.strangers() > 0
                ? finding(
                        Cause.ONLY_STRANGERS,
                        "The peers in range of " + title
                                + " all have another shared key, server, database or sync group.")
                : finding(
                        Cause.OUT_OF_RANGE,
                        "This peer hears no other over " + title + ": they are out of range, or not running.");
    }

    private Finding finding(Cause cause, String message) {
        return new Finding(cause, message, null, radio.kind().transport(), null);
    }
}
