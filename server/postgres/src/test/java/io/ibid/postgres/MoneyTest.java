package io.ibid.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class MoneyTest extends ConnectorFixture {
    @Test
    void money_keeps_its_exact_value_through_arithmetic() throws Exception {
        sql("""
                CREATE TABLE accounts (id int PRIMARY KEY, balance numeric(19,4), rate numeric);
                INSERT INTO accounts VALUES (1, 10, 0.1), (2, 9.5, 0.1), (3, 999999999999990.9999, 0.1)""");
        connect("accounts");
        assertThat(dql("SELECT _id FROM accounts WHERE _id < 3 AND balance > 1 ORDER BY balance"))
                .containsExactly(json("{'_id':2}"), json("{'_id':1}"));
        assertThat(dql("SELECT SUM(balance) AS s FROM accounts WHERE _id < 3")).containsExactly(json("{'s':19.5}"));

        dql("UPDATE accounts SET balance = balance + 5, rate = rate + 0.2 WHERE _id < 3");
        dql("UPDATE accounts UNSET balance WHERE _id = 3");
        awaitConfirmation();

        assertThat(sql("SELECT balance FROM accounts ORDER BY id"))
                .containsExactly("15.0000", "14.5000", "999999999999990.9999");
        assertThat(sql("SELECT rate FROM accounts WHERE id = 1")).containsExactly("0.3");
        awaitDocuments("SELECT balance FROM accounts WHERE _id = 3", "{'balance':'999999999999990.9999'}");
        awaitDocuments("SELECT sqlState FROM connector_rejections", "{'sqlState':'22004'}");

        dql("UPDATE accounts SET balance = null WHERE _id = 3");
        awaitConfirmation();
        assertThat(sql("SELECT id FROM accounts WHERE balance IS NULL")).containsExactly("3");
    }
}
