package io.ringfence.api.internal.codec;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.io.NumberOutput;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdScalarSerializer;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.function.Function;

/**
 * The values of {@code java.time} as their ISO 8601 texts, and {@code Optional} as its content.
 * Jackson's modules for them would be further dependencies of every service, and their defaults
 * drop the zone of a time.
 */
final class JdkValues extends SimpleModule {
    private static final DateTimeFormatter YEAR_MONTH =
            DateTimeFormatter.ofPattern("uuuu-MM", Locale.ROOT);

    JdkValues() {
        super("ringfence-jdk-values");
        addText(Instant.class, TimeTexts::of, TimeTexts::instant);
        addText(Duration.class, Duration::toString, Duration::parse);
        addText(Period.class, Period::toString, Period::parse);
        addText(LocalDate.class, LocalDate::toString, TimeTexts::localDate);
        addText(LocalTime.class, LocalTime::toString, LocalTime::parse);
        addText(LocalDateTime.class, LocalDateTime::toString, TimeTexts::localDateTime);
        addText(OffsetTime.class, OffsetTime::toString, OffsetTime::parse);
        addText(OffsetDateTime.class, OffsetDateTime::toString, TimeTexts::offsetDateTime);
        addText(ZonedDateTime.class, ZonedDateTime::toString, ZonedDateTime::parse);
        addText(Year.class, Year::toString, text -> Year.of(Integer.parseInt(text)));
        addText(YearMonth.class, YEAR_MONTH::format, YearMonth::parse);
        addText(MonthDay.class, MonthDay::toString, MonthDay::parse);
        addText(ZoneId.class, ZoneId::getId, ZoneId::of);
        addText(ZoneOffset.class, ZoneOffset::getId, ZoneOffset::of);
        addKeySerializer(Double.class, new KeyWriter<>(key -> NumberOutput.toString(key, true)));
        addKeySerializer(Float.class, new KeyWriter<>(key -> NumberOutput.toString(key, true)));
    }

    static boolean isReader(JsonDeserializer<?> reader) {
        return reader instanceof TextReader;
    }

    private <T> void addText(Class<T> type, Function<T, String> write, Function<String, T> read) {
        addSerializer(type, new TextWriter<>(type, write));
        addDeserializer(type, new TextReader<>(type, read));
        addKeySerializer(type, new KeyWriter<>(write));
        addKeyDeserializer(
                type,
                new KeyDeserializer() {
                    @Override
                    public Object deserializeKey(String key, DeserializationContext context) {
                        return read.apply(key);
                    }
                });
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        Optionals.addTo(context);
    }

    private static final class TextWriter<T> extends StdScalarSerializer<T> {
        private final Function<T, String> write;

        TextWriter(Class<T> type, Function<T, String> write) {
            super(type);
            this.write = write;
        }

        @Override
        public void serialize(T value, JsonGenerator out, SerializerProvider provider)
                throws IOException {
            out.writeString(write.apply(value));
        }
    }

    private static final class TextReader<T> extends StdScalarDeserializer<T> {
        private final Class<T> type;
        private final Function<String, T> read;

        TextReader(Class<T> type, Function<String, T> read) {
            super(type);
            this.type = type;
            this.read = read;
        }

        @Override
        public T deserialize(JsonParser in, DeserializationContext context) throws IOException {
            if (!in.hasToken(JsonToken.VALUE_STRING)) {
                return type.cast(context.handleUnexpectedToken(type, in));
            }
            try {
                return read.apply(in.getText());
            } catch (DateTimeException e) {
                throw JsonMappingException.from(in, e.getMessage(), e);
            }
        }
    }

    private static final class KeyWriter<T> extends JsonSerializer<T> {
        private final Function<T, String> write;

        KeyWriter(Function<T, String> write) {
            this.write = write;
        }

        @Override
        public void serialize(T key, JsonGenerator out, SerializerProvider provider)
                throws IOException {
            out.writeFieldName(write.apply(key));
        }
    }
}
