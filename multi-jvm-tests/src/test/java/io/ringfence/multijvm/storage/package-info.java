/** Databases and disks that fail, are copied or are used by two processes. */
package io.ringfence.multijvm.storage;
