package io.ibid.postgres.waiting;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.postgres.change.Refusal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WaitDecisionTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            # table, behind, refusal, allowance,  decision
            FOLLOWED, false,      , MAY_WAIT,     attempt
            FOLLOWED, false,      , LAST_ATTEMPT, attempt
            FOLLOWED, false,      , NO_ROOM,      attempt
            FOLLOWED, false, 23503, MAY_WAIT,     wait 23503
            FOLLOWED, false, 23503, LAST_ATTEMPT, reject 23503
            FOLLOWED, false, 23503, NO_ROOM,      reject 23503
            FOLLOWED, true,  23503, MAY_WAIT,     wait IB001
            FOLLOWED, true,       , LAST_ATTEMPT, wait IB001
            FOLLOWED, true,       , NO_ROOM,      reject IB004
            PAUSED,   false,      , MAY_WAIT,     wait IB002
            PAUSED,   false,      , LAST_ATTEMPT, reject IB002
            PAUSED,   false,      , NO_ROOM,      reject IB004
            MISSING,  false,      , MAY_WAIT,     wait IB006
            MISSING,  true,       , MAY_WAIT,     wait IB001
            REMOVED,  true,       , MAY_WAIT,     reject IB003
            """)
    void a_write_is_attempted_unless_it_has_an_obstacle(
            WaitDecision.TableState table,
            boolean isBehind,
            String state,
            WaitDecision.Allowance allowance,
            String expected) {
        Refusal refusal = state == null ? null : new Refusal(state, null, "refused", true);
        assertThat(describe(WaitDecision.beforeAttempt(table, isBehind, refusal, allowance)))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # refusal, may pass, last, paused sibling, decision
            23503, true,  false, false, wait 23503
            23503, true,  true,  true,  reject 23503
            23505, false, false, false, reject 23505
            23505, false, false, true,  wait IB001
            23514, false, false, true,  reject 23514
            """)
    void a_refused_write_waits_only_if_waiting_can_help(
            String state, boolean mayPass, boolean isLast, boolean hasPausedSibling, String expected) {
        Refusal refusal = new Refusal(state, null, "refused", mayPass);
        assertThat(describe(WaitDecision.afterRefusal(refusal, isLast, hasPausedSibling)))
                .isEqualTo(expected);
    }

    @Test
    void a_write_with_one_refused_column_waits_whole() {
        Refusal whole = new Refusal("23503", "parent", "refused", true);
        Refusal part = whole.ofPart(Value.Struct.EMPTY.with("parent", Value.NULL));
        assertThat(WaitDecision.afterRefusal(part, false, false)).isEqualTo(new WaitDecision.Wait(whole));
    }

    private static String describe(WaitDecision decision) {
        return switch (decision) {
            case WaitDecision.Attempt() -> "attempt";
            case WaitDecision.Wait(Refusal reason) -> "wait " + reason.sqlState();
            case WaitDecision.Reject(Refusal reason) -> "reject " + reason.sqlState();
        };
    }
}
