package io.ringfence.multijvm.deployment;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code deploy/kubernetes.yaml}, as Kubernetes would read it. */
record Manifest(List<JsonNode> objects) {
    private static final Pattern REFERENCE = Pattern.compile("\\$\\((\\w+)\\)");

    static Manifest read(Path file) {
        YAMLMapper yaml = new YAMLMapper();
        try (MappingIterator<JsonNode> all =
                yaml.readerFor(JsonNode.class).readValues(file.toFile())) {
            return new Manifest(all.readAll());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The only object with that kind and name. */
    JsonNode object(String kind, String name) {
        List<JsonNode> found =
                objects.stream()
                        .filter(o -> o.path("kind").asText().equals(kind))
                        .filter(o -> o.at("/metadata/name").asText().equals(name))
                        .toList();
        if (found.size() == 1) return found.get(0);
        throw new AssertionError(found.size() + " of kind " + kind + " are named " + name);
    }

    JsonNode set() {
        return object("StatefulSet", "ringfence");
    }

    JsonNode pod() {
        return set().at("/spec/template/spec");
    }

    JsonNode container() {
        return pod().at("/containers/0");
    }

    List<String> pods() {
        return pods(set().at("/spec/replicas").asInt());
    }

    /** The pod names at the given scale. */
    List<String> pods(int replicas) {
        List<String> names = new ArrayList<>();
        for (int i = 0; i < replicas; i++) {
            names.add(set().at("/metadata/name").asText() + "-" + i);
        }
        return names;
    }

    /** The environment of the container of that pod. */
    Map<String, String> environment(String pod) {
        Map<String, String> variables = new LinkedHashMap<>();
        for (JsonNode variable : container().path("env")) {
            JsonNode field = variable.at("/valueFrom/fieldRef/fieldPath");
            boolean named = field.asText().equals("metadata.name");
            String text = named ? pod : variable.path("value").asText();
            Matcher references = REFERENCE.matcher(text);
            variables.put(
                    variable.path("name").asText(),
                    references.replaceAll(r -> variables.getOrDefault(r.group(1), r.group())));
        }
        return variables;
    }
}
