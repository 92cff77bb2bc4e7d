package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.sync.subscription.Priority;
import io.ibid.core.sync.subscription.Subscriptions;
import io.ibid.core.value.Value;
import org.junit.jupiter.api.Test;

class RegisteredSubscriptionTest extends SessionFixture {
    private static final String DOGS = "SELECT * FROM `dogs`";

    @Test
    void a_subscription_has_its_row_before_the_loop_has_added_it() {
        connect();
        Subscriptions subscriptions = Lab.process(device).database().sync().subscriptions();
        SubscriptionQuery query = SubscriptionQuery.ofCanonical(DOGS, Value.Struct.EMPTY);
        subscriptions.admit(query, Priority.LOW);
        subscriptions.admit(query, Priority.HIGH);
        assertThat(field("state")).isEqualTo(Value.of("waiting"));
        assertThat(field("priority")).isEqualTo(Value.of("high"));

        subscriptions.release(query, Priority.HIGH);
        assertThat(field("priority")).isEqualTo(Value.of("low"));
        subscriptions.release(query, Priority.LOW);
        assertThatThrownBy(() -> field("state")).hasMessageContaining("no row");
    }

    private Value field(String name) {
        return Lab.row(device, "sync_subscriptions", DOGS).get(name);
    }
}
