<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- The rules that the formatter does not know. The profile checks applies them to the src directory of each module. -->
<module name="Checker">
    <module name="RegexpSingleline">
        <property name="format" value="\b(TODO|FIXME|XXX)\b"/>
        <property name="message" value="A task does not belong in a comment."/>
    </module>
    <module name="LineLength">
        <property name="fileExtensions" value="java"/>
        <property name="max" value="100"/>
        <property name="ignorePattern" value="^(import|package) |https?://"/>
    </module>
    <!-- This pattern relies on the formatter's indentation. NeedBraces would also reject a chain of one-line "else if". -->
    <module name="RegexpMultiline">
        <property name="fileExtensions" value="java"/>
        <property name="format" value="^( ++)(?:} )?(?:else\b|(?:if|for|while) \()(?!.*\{ //).*+(?:\n\1 {8}.*+)*+(?&lt;![{;])\n\1 {4}\S"/>
        <property name="message" value="A body on its own line needs braces."/>
    </module>
    <module name="RegexpSingleline">
        <property name="format" value="^\s*@Disabled\b"/>
        <property name="message" value="A test must not be disabled."/>
    </module>

    <module name="RegexpMultiline">
        <property name="id" value="testName"/>
        <property name="format" value="(?s)\A(?!.*abstract class).*?^ *@(Parameterized|Repeated)?Test\b"/>
        <property name="message" value="Maven runs only the tests of classes named *Test or *IT."/>
    </module>
    <module name="SuppressionSingleFilter">
        <property name="id" value="testName"/>
        <property name="files" value="(Test|IT)\.java$"/>
    </module>

    <module name="RegexpSingleline">
        <property name="id" value="sleep"/>
        <property name="format" value="\bThread\.sleep\("/>
        <property name="message" value="A test waits for a condition. Only multi-JVM tests may sleep."/>
    </module>
    <module name="SuppressionSingleFilter">
        <property name="id" value="sleep"/>
        <property name="files" value="/multi-jvm-tests/src/|^(?!.*/src/test/)"/>
    </module>
</module>
