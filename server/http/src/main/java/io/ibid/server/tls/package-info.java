/**
 * TLS for the HTTP listener. A {@link io.ibid.server.tls.CertificateSource} supplies the certificate of each handshake,
 * from files or from the server's own CA, and {@link io.ibid.server.tls.ListenerTls} connects it to the web server.
 */
@NullMarked
package io.ibid.server.tls;

import org.jspecify.annotations.NullMarked;
