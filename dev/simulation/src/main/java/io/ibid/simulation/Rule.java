package io.ibid.simulation;

import io.ibid.core.threshold.Ablation;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * The protocol rules that a run can disable, to test the oracles. Each rule names the invariants that should fail first
 * without it.
 */
public enum Rule {
    LWWDROP(Promise.DOCUMENTS),
    NOREAP(Promise.DOCUMENTS),
    NOZERO(Promise.DOCUMENTS),
    NOMEM(Promise.DOCUMENTS),
    EXISTUPD(Promise.DOCUMENTS),
    HIDEINSERT(Promise.DOCUMENTS),
    INITDOT(Promise.DOCUMENTS),
    INITUNDEL(Promise.DOCUMENTS),
    INITZERO(Promise.DOCUMENTS),
    ONETYPE(Promise.DOCUMENTS),
    ARRIVAL(Promise.DOCUMENTS),
    ONEACTOR(Promise.DOCUMENTS),
    PROGRESSIVE(Promise.ORDER),
    NOFLOOR(Promise.ORDER),
    NODEPART(Promise.ORDER),
    SPLITBACKFILL(Promise.ORDER),
    AMNESIA(Promise.ORDER),
    NOTAG(Promise.ORDER),
    TAGCUT(Promise.ORDER),
    NEEDLOST(Promise.ORDER),
    PROGLANE(Promise.ORDER),
    PROGMULTI(Promise.ORDER),
    DIRTYCUT(Promise.ORDER),
    SPLITLANE(Promise.ORDER),
    HALFUNIT(Promise.WHOLE),
    OBSEARLY(Promise.WHOLE),
    NOECHO(Promise.AGREEMENT),
    ECHOMEM(Promise.AGREEMENT),
    OLDTOKEN(Promise.AGREEMENT),
    NOANCHOR(Promise.AGREEMENT),
    ANCHORACK(Promise.AGREEMENT),
    NOFORGET(Promise.AGREEMENT),
    NOHELD(Promise.AGREEMENT),
    LAZYLOST(Promise.AGREEMENT),
    RECONCOUNT(Promise.AGREEMENT),
    TOKENAHEAD(Promise.TOKENS),
    NOCHAIN(Promise.TOKENS),
    NOLEASE(Promise.DOTS),
    EARLYSEND(Promise.DURABLE),
    EARLYACK(Promise.DURABLE),
    SAMEACK(Promise.DURABLE),
    ECHOLEAK(Promise.FORBIDDEN),
    NOSCOPE(Promise.FORBIDDEN),
    NOPERM(Promise.FORBIDDEN),
    NOWRITE(Promise.FORBIDDEN),
    NOREVOKE(Promise.FORBIDDEN),
    NOCREDIT(Promise.BOUNDS),
    NOLIMIT(Promise.BOUNDS),
    BADDOT(Promise.BOUNDS),
    APPLYCLOCK(Promise.REPLICAS),
    NOFENCE(Promise.FAILOVER);

    /** A group of related invariants. */
    private enum Promise {
        DOCUMENTS("I1, I13 and the tables of documents"),
        ORDER("I2"),
        WHOLE("I3, I-OBS"),
        AGREEMENT("I4, I5"),
        TOKENS("I6"),
        DOTS("I7"),
        DURABLE("I8, I9"),
        FORBIDDEN("I10"),
        BOUNDS("I11, I12"),
        REPLICAS("I14"),
        FAILOVER("C1 to C6, with --cluster");

        private final String invariants;

        Promise(String invariants) {
            this.invariants = invariants;
        }
    }

    private final Promise promise;

    Rule(Promise promise) {
        this.promise = promise;
    }

    /** Returns the rule's name on the command line. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the rule with this command-line name. */
    public static Optional<Rule> of(String text) {
        return Arrays.stream(values()).filter(rule -> rule.text().equals(text)).findFirst();
    }

    /** Returns the switch that disables the rule. */
    public Ablation ablation() {
        return Ablation.valueOf(name());
    }

    /** Returns a table with one line for each group of invariants, which lists the rules of that group. */
    public static List<String> table() {
        return Arrays.stream(Promise.values())
                .map(promise -> String.format(
                        Locale.ROOT,
                        "%-36s%s",
                        promise.invariants,
                        String.join(
                                ", ",
                                Arrays.stream(values())
                                        .filter(rule ->
                                                rule.promise == promise || (rule == AMNESIA && promise == Promise.DOTS))
                                        .map(Rule::text)
                                        .toList())))
                .toList();
    }
}
