package io.ringfence.internal.replica.memory;

import java.lang.management.ManagementFactory;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/**
 * The regions of G1 or Shenandoah, which only the diagnostic command VM.info shows (ADR 0062).
 *
 * @param wasteBytes the unused ends of regions, which the JVM reports as free
 * @param liveBytes what Shenandoah's last marking found, with its waste. A region without marks
 *     counts whole
 * @param marked false while the next cycle replaces that marking
 */
record HeapRegions(long wasteBytes, long liveBytes, boolean marked) {
    private static final Pattern ROW =
            Pattern.compile(
                    "\\|(?<old>O\\|)?(?:0x|BTE +)(?<bottom>\\w+), +(?:0x)?(?<top>\\w+),"
                            + " +(?:0x)?(?<end>\\w+)\\|(?:TAMS +(?<tams>\\w+)\\|UWM +(?<uwm>\\w+)"
                            + ".*\\|S +(?<shared>\\d+[BKM])\\|L +(?<live>\\d+[BKM]))?");

    /** Takes milliseconds. Throws if the JVM lacks the command, or prints another table. */
    static HeapRegions read() throws JMException {
        MBeanServer server = ManagementFactory.getPlatformMBeanServer();
        ObjectName commands = new ObjectName("com.sun.management:type=DiagnosticCommand");
        return of((String) server.invoke(commands, "vmInfo", null, null));
    }

    static HeapRegions of(String info) throws JMException {
        int table = info.indexOf("Heap Regions:");
        Matcher row = ROW.matcher(info);
        if (table < 0 || !row.find(table)) throw new JMException("VM.info lists no regions");
        String status = info.substring(info.lastIndexOf("Status:", table) + 1, table);
        boolean marking = status.lines().limit(1).anyMatch(line -> line.contains("marking"));
        long waste = 0;
        long occupied = 0;
        long live = 0;
        long marked = 0;
        long unmarked = 0;
        do {
            if (offset(row, "top") == 0) continue;
            waste += offset(row, "end") - offset(row, "top");
            occupied += offset(row, "end");
            if (row.group("live") == null) continue;
            long found = marking ? 0 : bytes(row, "live");
            live += liveBytes(row, found);
            if (found > 0) marked += offset(row, "tams");
            else unmarked += offset(row, "tams");
        } while (row.find());
        // After a compacting pause, every object looks as if it were newer than the marking.
        return new HeapRegions(
                waste, marked > occupied / 50 ? live : occupied, unmarked <= occupied / 50);
    }

    /** Objects above TAMS are newer than the marking. Those up to UWM were moved here. */
    private static long liveBytes(Matcher row, long found) {
        long older = offset(row, "tams");
        long kept = row.group("old") == null ? Math.min(found, older) : found;
        if (found == 0) kept = Math.max(older, offset(row, "uwm"));
        // Large objects are "shared". The gap beside them is waste, also while garbage fills it.
        long size = offset(row, "end");
        long filled = bytes(row, "shared") > size / 2 ? bytes(row, "shared") : offset(row, "top");
        return kept == 0 ? 0 : Math.min(size, kept + size - filled);
    }

    private static long offset(Matcher row, String address) {
        return Long.parseUnsignedLong(row.group(address), 16)
                - Long.parseUnsignedLong(row.group("bottom"), 16);
    }

    private static long bytes(Matcher row, String column) {
        String size = row.group(column);
        int unit = size.length() - 1;
        return Long.parseLong(size, 0, unit, 10) << (10 * "BKM".indexOf(size.charAt(unit)));
    }
}
