/** Internal: the URL, the session settings and the deadlines of database connections. */
package io.ringfence.persistence.internal.jdbc;
