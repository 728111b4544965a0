package io.ringfence.api.internal.values;

import io.ringfence.api.internal.values.ClassCode.Member;
import java.util.Collection;
import java.util.Map;
import java.util.regex.Pattern;

/** The members of the JDK and of common libraries whose results depend only on their arguments. */
final class PureLibrary {
    /** A class with {@code #} and the member's name, then the descriptor if overloads differ. */
    private static final Pattern PURE =
            Pattern.compile(
                    """
                    java.lang.(
                        Object\\#(<init>|getClass) | (Record|Number)\\#<init>
                      | Enum\\#(<init>|name|ordinal|equals|compareTo|toString)
                      | (Boolean|Character|Byte|Short|Integer|Long|Float|Double)\\#(
                            valueOf|\\w+Value|parse\\w+|compare\\w*|equals|is\\w+|to\\w+|TRUE|FALSE)
                      | String\\#(
                            length|is\\w+|charAt|equals\\w*|compareTo|trim|strip\\w*|startsWith
                          | endsWith|contains|indexOf|substring|repeat|concat|replace|matches
                          | toString|to\\w+Case\\(Ljava/util/Locale;|valueOf\\([ZCIJ])
                      | StringBuilder\\#(<init>|toString|append\\(([ZCIJ]|Ljava/lang/String;))
                      | Math\\#(abs|min|max|round|floor\\w*|ceil|\\w+Exact))
                    | java.math.\\w+\\#(<init>|\\w+)
                    | java.time.(
                        Duration|Period|Instant|Local\\w+|Offset\\w+|Year\\w*|Month\\w*|DayOfWeek
                      | Zone(Id|Offset))\\#(
                            [A-Z_]+|(of|plus|minus|with|to|get(?!Available|Rules|Display)|is)\\w*
                          | parse|between|\\w+edBy|negated|at(Time|Offset|StartOfDay)
                          | compareTo|equals)
                    | java.net.URI\\#(<init>|create)
                    | java.util.(
                        UUID\\#(<init>|fromString|toString) | Date\\#<init>\\(J
                      | Locale\\#([A-Z_]+|forLanguageTag) | Currency\\#getInstance
                      | Objects\\#(requireNonNull|equals) | Optional\\w*\\#(empty|of\\w*|is\\w+)
                      | concurrent.TimeUnit\\#(to\\w+|convert)
                      | regex.\\w+\\#(compile|matcher|matches) | Arrays\\#(asList|copyOf)
                      | Collections\\#(empty|singleton|unmodifiable)\\w*
                      | (Collection|Iterator|\\w*(List|Set|Map|Deque))\\#(
                            <init>|of|\\w+Of|entry|ofEntries|size|isEmpty|contains\\w*|get|add\\w*
                          | put\\w*|iterator|hasNext|next))
                    | java.lang.Iterable\\#iterator
                    | kotlin.(
                        jvm.internal.Intrinsics\\#(check\\w+|areEqual|compare) | TuplesKt\\#to
                      | collections.(Collections|Sets|Maps|Arrays)Kt\\#(
                            (empty|create|build)\\w*|\\w+Of|to\\w*(List|Set|Map)|plus)
                      | text.(Regex\\#(<init>|matches) | StringsKt\\#isBlank)
                      | time.(DurationKt\\#toDuration | Duration(\\$Companion)?\\#[\\w$-]+))
                    | kotlinx.collections.immutable.ExtensionsKt\\#(\\w+Of|to\\w+)
                    | (org.pcollections.\\w+|io.ringfence.api.HashTrieMap)\\#(
                        empty|singleton|from|of|plus|plusAll)
                    """,
                    Pattern.COMMENTS);

    private static final Pattern LIBRARIES =
            Pattern.compile(
                    "kotlin\\.|kotlinx.collections|org.pcollections|io.ringfence.api.HashTrieMap");

    /** The methods whose results do not show in which order a set or a map iterates. */
    private static final Pattern ORDER_FREE =
            Pattern.compile(
                    "check.*|requireNonNull|areEqual|size|isEmpty|contains.*|get|put|add|to"
                            + "|unmodifiable.*");

    private PureLibrary() {}

    static boolean contains(Member member) {
        String name = member.owner().getName() + "#" + member.name();
        String descriptor = member.signature().descriptorString();
        return PURE.matcher(name).matches()
                || PURE.matcher(name + descriptor.substring(0, descriptor.indexOf(')'))).matches();
    }

    /** Whether the class is part of the JDK, whose code is never followed. */
    static boolean isOfJdk(Class<?> type) {
        ClassLoader loader = type.getClassLoader();
        return loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
    }

    static boolean isOfLibrary(Class<?> type) {
        return isOfJdk(type) || LIBRARIES.matcher(type.getName()).lookingAt();
    }

    /** Whether that member could pass on an order which differs between JVMs. */
    static boolean showsOrder(Member member, Object argument) {
        Object elements = argument instanceof Map<?, ?> map ? map.keySet() : argument;

        return elements instanceof Collection<?> all
                && all.size() > 1
                && !Order.isDefined(argument)
                && !ORDER_FREE.matcher(member.name()).matches();
    }
}
