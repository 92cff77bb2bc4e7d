package io.ibid.acceptance.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.testbed.Fields;
import io.ibid.testbed.IbidProcess;
import io.ibid.testbed.LocalCluster;
import io.ibid.testbed.Reply;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Accounts in a database of their own, whose total no transfer changes. */
final class Bank {
    static final String DATABASE = "bank";

    private static final int ACCOUNTS = 8;
    private static final long OPENING_BALANCE = 1_000;

    /** On all accounts together, this makes a batch of several records, which a fault can tear. */
    private static final int LARGE_MEMO_BYTES = 100_000;

    private final AtomicInteger transfers = new AtomicInteger();
    private final AtomicInteger audits = new AtomicInteger();

    Bank(LocalCluster cluster) {
        cluster.create("/api/v5/databases", "{\"id\": \"" + DATABASE + "\"}");
        List<Value> accounts = IntStream.range(0, ACCOUNTS)
                .<Value>mapToObj(id -> Value.Struct.builder()
                        .put("_id", Value.of(id))
                        .put("balance", Value.of(OPENING_BALANCE))
                        .build())
                .toList();
        cluster.retry(server -> server.execute(
                DATABASE,
                "INSERT INTO accounts DOCUMENTS (:accounts) ON ID CONFLICT DO NOTHING",
                Value.Struct.builder()
                        .put("accounts", new Value.Array(accounts))
                        .build()));
    }

    Reply transferOrAudit(IbidProcess server) {
        return ThreadLocalRandom.current().nextInt(3) == 0 ? audit(server) : transfer(server);
    }

    /** One account pays all others. */
    private Reply transfer(IbidProcess server) {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        byte[] memo = new byte[random.nextInt(40) == 0 ? LARGE_MEMO_BYTES : 8];
        random.nextBytes(memo);
        long amount = random.nextLong(1, 20);
        Reply reply = server.execute(
                DATABASE,
                "UPDATE accounts SET memo = :memo, balance = balance + CASE WHEN _id = :payer THEN :debit ELSE :credit END",
                Value.Struct.builder()
                        .put("payer", Value.of(random.nextInt(ACCOUNTS)))
                        .put("debit", Value.of(-amount * (ACCOUNTS - 1)))
                        .put("credit", Value.of(amount))
                        .put("memo", Value.of(Base64.getEncoder().encodeToString(memo)))
                        .build());
        if (reply.isAcknowledged()) {
            assertThat(((Value.Array) reply.json().get("mutatedDocumentIds")).elements())
                    .hasSize(ACCOUNTS);
            transfers.incrementAndGet();
        }
        return reply;
    }

    private Reply audit(IbidProcess server) {
        Reply reply = server.execute(DATABASE, "SELECT balance FROM accounts", Value.Struct.EMPTY);
        if (reply.isAcknowledged()) {
            assertThat(reply.items().stream()
                            .mapToLong(account -> Fields.number(account, "balance"))
                            .sum())
                    .as("the total of %s", reply.body())
                    .isEqualTo(ACCOUNTS * OPENING_BALANCE);
            audits.incrementAndGet();
        }
        return reply;
    }

    void check(LocalCluster cluster) {
        cluster.retry(this::audit);
        assertThat(transfers).hasPositiveValue();
    }

    @Override
    public String toString() {
        return transfers + " transfers and " + audits + " audits";
    }
}
