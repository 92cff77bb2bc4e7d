/** The differences between JDK 21, JDK 17 and Android. No other package of the SDK checks on which of them it runs. */
@NullMarked
package io.ibid.peer.platform;

import org.jspecify.annotations.NullMarked;
