/**
 * The configuration of {@code serve} and {@code peer}. Their picocli options are the only schema: {@code --tls-cert} is
 * also the variable {@code IBID_TLS_CERT} and the key {@code tls-cert} of the YAML file. Flags win over the
 * environment, and the environment over the file.
 */
@NullMarked
package io.ibid.cli.config;

import org.jspecify.annotations.NullMarked;
