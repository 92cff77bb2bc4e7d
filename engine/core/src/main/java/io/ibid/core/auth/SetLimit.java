package io.ibid.core.auth;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;

/** Why a value of a set gives less access than the others. The logs and diagnoses of servers and devices share these words. */
public enum SetLimit {
    CREDENTIAL(
            "exceeds the limit of the credential for neighbours, so the documents of its further values sync only through the server.",
            "If those must sync between devices too, put them first with the set's ORDER BY, or let finished work leave the set."),
    ONLY_CREDENTIAL(
            "exceeds the limit of a credential, so a peer that has only the user's credential lacks the documents of its further values.",
            "Remove memberships, or share folders instead of single documents. Such a peer is a regional server, or a device at a further server."),
    SERVER(
            "exceeds the server's limit, so its last values give no access.",
            "Remove memberships, or share folders instead of single documents."),
    SKIPPED(
            "has skipped values that no rule can hold, and those give no access.",
            "ibid permissions USER names their documents. Correct those, or give the set \"flatten\": true if it selects arrays.");

    private final String effect;
    private final String remedy;

    SetLimit(String effect, String remedy) {
        this.effect = effect;
        this.remedy = remedy;
    }

    public String describe(String set, String userId) {
        return "The set " + set + " of the user " + Json.write(Value.of(userId)) + " " + effect;
    }

    public String remedy() {
        return remedy;
    }
}
