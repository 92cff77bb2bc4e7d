/** Several servers that replicate their databases through Apache Kafka. */
@NullMarked
package io.ibid.cluster;

import org.jspecify.annotations.NullMarked;
