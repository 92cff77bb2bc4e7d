package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.DittoDiff;
import io.ibid.DittoQueryResult;
import io.ibid.DittoQueryResultItem;
import io.ibid.DittoTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;

/** A result that the application keeps stays readable until the application closes it. */
class KeptResultsAcceptanceTest extends OneInstance {
    private static final String CARS = "SELECT * FROM cars";

    @Test
    void items_outlive_their_listener_their_document_and_the_database() throws Exception {
        Peers.insert(ditto, "cars", Map.of("_id", "c1", "color", "blue"));
        BlockingQueue<DittoQueryResult> heard = new LinkedBlockingQueue<>();
        ditto.getStore().registerObserver(CARS, result -> heard.add(result));
        ditto.getStore().registerObserver(CARS, (DittoQueryResult result, DittoDiff diff) -> heard.add(result));
        ditto.getStore().observe(CARS, heard::add).subscribe(new OneRequest());
        List<DittoQueryResult> kept = new ArrayList<>(List.of(heard.take(), heard.take(), heard.take()));
        kept.add(Peers.await(ditto.getStore().execute(CARS, result -> result)));
        kept.add(Peers.await(ditto.getStore()
                        .<DittoQueryResult>transaction(
                                tx -> tx.execute(CARS, result -> DittoTransaction.Result.commit(result))))
                .getValueOrNull());

        ditto.store.execute("UPDATE cars SET color = 'red'");
        ditto.close();

        assertThat(kept).allSatisfy(result -> {
            DittoQueryResultItem item = result.getItems().getFirst();
            assertThat(item.getJsonString()).isEqualTo("{\"_id\":\"c1\",\"color\":\"blue\"}");
            assertThat(item.getValue().get("color").getString()).isEqualTo("blue");
        });
    }

    @Test
    void an_item_that_the_application_has_closed_reports_that_it_is_closed() {
        DittoQueryResult result = ditto.store.execute("SELECT 1 AS one");
        DittoQueryResultItem item = result.getItems().getFirst();
        result.close();
        assertThatThrownBy(item::getValue).hasMessageContaining("the application has called close()");
    }

    private static final class OneRequest implements Flow.Subscriber<Boolean> {
        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(1);
        }

        @Override
        public void onNext(Boolean added) {}

        @Override
        public void onError(Throwable failure) {
            throw new AssertionError(failure);
        }

        @Override
        public void onComplete() {}
    }
}
