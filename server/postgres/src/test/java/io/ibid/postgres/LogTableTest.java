package io.ibid.postgres;

import static io.ibid.postgres.store.ConnectorThreshold.CONNECTOR_PUSH_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.threshold.Tuning;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tables that are logs, with the two examples of the manual. The ids descend, so their order is not that of writing. */
class LogTableTest extends BacklogFixture {
    private static final String SALES = """
            CREATE TABLE stock (sku text PRIMARY KEY, shelf integer NOT NULL CHECK (shelf >= 0));
            CREATE TABLE sales (id text PRIMARY KEY, sku text NOT NULL REFERENCES stock, amount integer NOT NULL CHECK (amount > 0));
            CREATE FUNCTION sell() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = '' AS $$
            BEGIN
              UPDATE public.stock SET shelf = shelf - NEW.amount WHERE sku = NEW.sku;
              RETURN NEW;
            END $$;
            CREATE TRIGGER sell AFTER INSERT ON sales FOR EACH ROW EXECUTE FUNCTION sell();
            """;

    private static final String ORDERS = """
            CREATE TABLE orders (id text PRIMARY KEY, state text NOT NULL);
            CREATE TABLE lines (id text PRIMARY KEY, order_id text NOT NULL REFERENCES orders, sku text NOT NULL);
            CREATE TABLE order_steps (id text PRIMARY KEY, order_id text NOT NULL, step text NOT NULL CHECK (step IN ('open', 'add', 'pay')), sku text);
            CREATE FUNCTION take_step() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER SET search_path = '' AS $$
            BEGIN
              IF NEW.step = 'open' THEN
                INSERT INTO public.orders VALUES (NEW.order_id, 'open');
              ELSIF NOT EXISTS (SELECT FROM public.orders WHERE id = NEW.order_id AND state = 'open' FOR UPDATE) THEN
                RAISE 'the order % is not open', NEW.order_id;
              ELSIF NEW.step = 'add' THEN
                INSERT INTO public.lines VALUES (NEW.id, NEW.order_id, NEW.sku);
              ELSE
                UPDATE public.orders SET state = 'paid' WHERE id = NEW.order_id;
              END IF;
              RETURN NEW;
            END $$;
            CREATE TRIGGER take_step AFTER INSERT ON order_steps FOR EACH ROW EXECUTE FUNCTION take_step();
            """;

    @ParameterizedTest
    @ValueSource(ints = {500, 1 << 20})
    void sales_pass_in_their_order_while_the_stock_lasts(int pushBytes) throws Exception {
        try (Tuning.Scope scope =
                Tuning.production().with(CONNECTOR_PUSH_BYTES, pushBytes).install()) {
            sql(SALES + "INSERT INTO stock VALUES ('tea', 10)");
            connectTables("{'sales':{'log':true},'stock':{'counters':['shelf']}}");
            for (int id = 30; id >= 20; id--) {
                offline(sale(id, "tea"));
            }
            offline("UPDATE stock APPLY shelf INCREMENT BY 3", sale(19, "tea"));
            sync();

            assertThat(sql("SELECT shelf FROM stock; SELECT count(*) FROM sales"))
                    .containsExactly("2", "11");
            awaitListed("{'id':'20','s':'23514','v':{'sku':'tea','amount':1}}");
        }
    }

    @Test
    void lines_are_added_only_to_open_orders() throws Exception {
        sql(ORDERS);
        connectTables("{'order_steps':{'log':true},'orders':{'readOnly':true},'lines':{'readOnly':true}}");
        int id = 9;
        for (String step : new String[] {"open", "add", "add", "pay", "add"}) {
            offline("INSERT INTO order_steps DOCUMENTS ({'_id': '%d', 'order_id': 'a', 'step': '%s', 'sku': 'tea'})"
                    .formatted(id--, step));
        }
        sync();
        offline("UPDATE order_steps SET sku = 'ale' WHERE _id = '8'", "DELETE FROM order_steps WHERE _id = '9'");
        sync();

        assertThat(rows("orders")).containsExactly("(a,paid)");
        assertThat(rows("lines")).containsExactly("(7,a,tea)", "(8,a,tea)");
        assertThat(rows("order_steps")).hasSize(4).allMatch(row -> row.endsWith("tea)"));
        awaitDocuments(
                "SELECT _id.id AS id, sqlState AS s FROM connector_rejections ORDER BY _id.id",
                "{'id':'5','s':'P0001'}",
                "{'id':'8','s':'IB005'}",
                "{'id':'9','s':'IB005'}");
    }

    @Test
    @Tag("long")
    void entries_keep_their_order_behind_one_that_waits() throws Exception {
        sql(SALES + "ALTER TABLE sales ADD n serial; INSERT INTO stock VALUES ('tea', 10)");
        connectTables("{'sales':{'log':true}}");
        offline(sale(9, "tea"), sale(8, "ale"), sale(7, "tea"));
        sync();
        offline(sale(6, "tea"));
        sync();
        dql(sale(5, "tea"));
        awaitConfirmation();
        awaitDocuments("SELECT _id.id AS id, state FROM connector_rejections", "{'id':'8','state':'waiting'}");
        assertThat(sql("SELECT id FROM sales ORDER BY n")).containsExactly("9", "5");

        sql("INSERT INTO stock VALUES ('ale', 1)");
        awaitDocuments("SELECT count(*) AS n FROM sales WHERE n > 0", "{'n':5}");
        assertThat(sql("SELECT id FROM sales ORDER BY n")).containsExactly("9", "5", "8", "7", "6");
    }

    @Test
    @Tag("long")
    void a_deferred_trigger_runs_before_the_next_entry() throws Exception {
        sql("""
                CREATE TABLE t (id int PRIMARY KEY); CREATE TABLE seen (id bigint);
                CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN INSERT INTO seen SELECT count(*) FROM t; RETURN NULL; END';
                CREATE CONSTRAINT TRIGGER f AFTER INSERT ON t INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION f()""");
        connectTables("{'t':{'log':true}}");
        offline("INSERT INTO t DOCUMENTS ({'_id': 1}), ({'_id': 2}), ({'_id': 3})");
        sync();

        assertThat(rows("seen")).containsExactly("(1)", "(2)", "(3)");
    }

    private static String sale(int id, String sku) {
        return "INSERT INTO sales DOCUMENTS ({'_id': '%d', 'sku': '%s', 'amount': 1})".formatted(id, sku);
    }
}
