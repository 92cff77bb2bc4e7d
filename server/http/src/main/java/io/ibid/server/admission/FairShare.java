package io.ibid.server.admission;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Divides one {@link Resource} among databases, and among the credentials of each. Thread-safe.
 *
 * <h2>The rule</h2>
 *
 * A grant cannot be revoked, so a client must leave some capacity free for later clients. It gets more only if
 * afterwards
 *
 * <pre>held by its credential + held by its database &lt;= alpha * free</pre>
 *
 * This is the dynamic threshold of Choudhury and Hahne ("Dynamic queue length thresholds for shared-memory packet
 * switches", 1998), on two levels. With an alpha of 2, a credential that is alone gets half of the capacity, and a
 * database that is alone two thirds. A restricted credential's holdings count five times, which leaves it a quarter.
 *
 * <h2>Newcomers</h2>
 *
 * The first lease of a credential, or of a database, is omitted from its term of the formula. Each database also has a
 * small guaranteed part, which is granted even beyond the capacity.
 */
final class FairShare {
    private static final int RESTRICTED_WEIGHT = 5;

    private final int alpha;
    private final long capacity;
    private final long guaranteed;
    private final Map<String, Tenant> tenants = new HashMap<>();
    private final FairQueue<Claim> waiting = new FairQueue<>();
    private long used;

    /** The holdings of one tenant. The entry exists only while the tenant holds something. */
    private static final class Tenant {
        final Map<String, Long> heldByCredential = new HashMap<>();
        long held;
    }

    FairShare(int alpha, long capacity, long guaranteed) {
        this.alpha = alpha;
        this.capacity = capacity;
        this.guaranteed = guaranteed;
    }

    /** Returns the capacity at which an unrestricted credential gets this amount when it is alone. */
    static long capacityFor(int alpha, long loneAmount) {
        return Math.ceilDiv(loneAmount * (alpha + 2), alpha);
    }

    long capacity() {
        return capacity;
    }

    synchronized long heldBy(String tenant) {
        Tenant holder = tenants.get(tenant);
        return holder == null ? 0 : holder.held;
    }

    synchronized long heldBy(Client client) {
        Tenant holder = tenants.get(client.tenant());
        return holder == null ? 0 : holder.heldByCredential.getOrDefault(client.credential(), 0L);
    }

    /**
     * Returns an empty claim.
     *
     * @param tenantMax the operator's limit for the client's database
     */
    Claim newClaim(Client client, long tenantMax) {
        return new Claim(client, tenantMax);
    }

    private void add(Client client, long amount) {
        Tenant tenant = tenants.computeIfAbsent(client.tenant(), name -> new Tenant());
        tenant.heldByCredential.merge(client.credential(), amount, (a, b) -> a + b == 0 ? null : a + b);
        tenant.held += amount;
        used += amount;
        if (tenant.held < 0) {
            throw new AssertionError(client + " has released more than it held");
        }
        if (tenant.held == 0) {
            tenants.remove(client.tenant());
        }
    }

    /** Grants the waiting claims that now fit, and returns their callbacks, which must run outside the lock. */
    private List<Runnable> grantWaiters() {
        List<Runnable> granted = new ArrayList<>(0);
        for (Claim next = waiting.poll(Claim::isGrantable); next != null; next = waiting.poll(Claim::isGrantable)) {
            next.change(next.wanted);
            granted.add(next.onGranted);
        }
        return granted;
    }

    /** The amount that one request holds. It begins at zero. */
    final class Claim implements Lease {
        private final Client client;
        private final long tenantMax;
        private final int weight;

        /** Changed under the lock. Most claims of a request stay empty, and close without that lock. */
        private volatile long held;

        // The amount for which this claim is waiting.
        private long wanted;
        private Runnable onGranted = () -> {};

        private Claim(Client client, long tenantMax) {
            this.client = client;
            this.tenantMax = tenantMax;
            this.weight = client.kind() == Client.Kind.RESTRICTED ? RESTRICTED_WEIGHT : 1;
        }

        long held() {
            return held;
        }

        /** Returns how much more the rule allows this claim. */
        long available() {
            synchronized (FairShare.this) {
                long ofTenant = heldBy(client.tenant());
                long ofCredential = heldBy(client);
                int credentialWeight = ofCredential > held ? weight : 0;
                int tenantWeight = ofTenant > held ? 1 : 0;
                long byRule = Math.floorDiv(
                        alpha * (capacity - used) - credentialWeight * ofCredential - tenantWeight * ofTenant,
                        alpha + credentialWeight + tenantWeight);
                long byOperator = Math.min(tenantMax - ofTenant, credentialMax() - ofCredential);
                return Math.max(0, Math.min(byOperator, Math.max(byRule, guaranteed - ofTenant)));
            }
        }

        /**
         * Returns one credential's part of the operator's limit. A restricted credential gets half, so that it cannot
         * use up its database's limit.
         */
        private long credentialMax() {
            return client.kind() == Client.Kind.RESTRICTED ? Math.ceilDiv(tenantMax, 2) : tenantMax;
        }

        /** Returns the most that several leases of this credential can hold together. */
        long loneAmount() {
            return Math.min(credentialMax(), alpha * capacity / (alpha + weight + 1));
        }

        private boolean isGrantable() {
            return wanted <= available();
        }

        private void change(long amount) {
            if (amount != 0) {
                held = Math.addExact(held, amount);
                add(client, amount);
            }
        }

        /** Grows if the share allows it. A new lease does not overtake the waiting leases of its credential. */
        boolean tryGrow(long amount) {
            synchronized (FairShare.this) {
                if ((held == 0 && waiting.hasWaiter(client)) || amount > available()) {
                    return false;
                }
                change(amount);
                return true;
            }
        }

        /** Grows even beyond the share. */
        void grow(long amount) {
            synchronized (FairShare.this) {
                change(amount);
            }
        }

        /** Calls {@code granted} once the claim has grown: immediately, or later on the thread that releases enough. */
        void growLater(long amount, Runnable granted) {
            synchronized (FairShare.this) {
                if (!tryGrow(amount)) {
                    wanted = amount;
                    onGranted = granted;
                    waiting.add(client, this);
                    return;
                }
            }
            granted.run();
        }

        /**
         * Waits until the claim has grown, and returns false after the timeout. An interrupt releases everything that
         * the claim holds.
         */
        boolean awaitGrowth(long amount, long timeoutMs) throws InterruptedException {
            CountDownLatch granted = new CountDownLatch(1);
            growLater(amount, granted::countDown);
            try {
                return granted.await(timeoutMs, TimeUnit.MILLISECONDS) || !withdraw();
            } catch (InterruptedException e) {
                withdraw();
                close();
                throw e;
            }
        }

        /** Stops waiting. Returns false if the amount has already been granted. */
        boolean withdraw() {
            boolean wasWaiting;
            synchronized (FairShare.this) {
                wasWaiting = waiting.remove(client, this);
            }
            shrink(0); // this claim may have blocked a smaller one
            return wasWaiting;
        }

        void shrink(long amount) {
            List<Runnable> granted;
            synchronized (FairShare.this) {
                change(-Math.min(amount, held));
                granted = grantWaiters();
            }
            granted.forEach(Runnable::run);
        }

        @Override
        public void close() {
            if (held != 0) {
                shrink(Long.MAX_VALUE);
            }
        }
    }
}
