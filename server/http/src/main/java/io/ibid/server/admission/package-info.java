/**
 * Admission control: shares a server among its databases, and each database among its credentials.
 *
 * <p>A request acquires what it needs from its {@link io.ibid.server.admission.ClientShare}. Anything that is held for
 * a while, such as a worker, a stream or memory, is a {@link io.ibid.server.admission.Resource}, and one rule in
 * {@link io.ibid.server.admission.FairShare} divides all resources. Processors and the write lock are shared over time
 * instead. The operator's {@link io.ibid.server.admission.DatabaseLimits} can narrow a database's share, and give it
 * rate limits and a disk quota.
 */
@NullMarked
package io.ibid.server.admission;

import org.jspecify.annotations.NullMarked;
