/** Metrics, readiness, the audit log and the drain of a server in this process. */
package io.ibid.acceptance.operations;
