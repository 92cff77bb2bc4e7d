/**
 * Objects by key, in a shared folder or in S3. {@link io.ibid.cluster.objects.store.ObjectStore} holds small objects as
 * they are, and {@link io.ibid.cluster.objects.store.SealedFiles} builds encrypted files of any size from them.
 */
@NullMarked
package io.ibid.cluster.objects.store;

import org.jspecify.annotations.NullMarked;
