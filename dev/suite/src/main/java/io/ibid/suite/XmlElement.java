package io.ibid.suite;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;
import org.xml.sax.helpers.DefaultHandler;

/** An element of a pom or of Surefire's report. */
record XmlElement(Element element) {
    static XmlElement read(Path file) throws IOException {
        try {
            DocumentBuilder parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
            parser.setErrorHandler(new DefaultHandler()); // the parser's own handler prints each error too
            return new XmlElement(parser.parse(file.toFile()).getDocumentElement());
        } catch (ParserConfigurationException | SAXException e) {
            throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    List<XmlElement> descendants(String name) {
        NodeList nodes = element.getElementsByTagName(name);
        return IntStream.range(0, nodes.getLength())
                .mapToObj(index -> new XmlElement((Element) nodes.item(index)))
                .toList();
    }

    Optional<XmlElement> child(String name) {
        return descendants(name).stream()
                .filter(each -> element.isSameNode(each.element.getParentNode()))
                .findFirst();
    }

    String text() {
        return element.getTextContent().strip();
    }

    /** Returns the text of a child, which is empty if there is no such child. */
    String text(String child) {
        return child(child).map(XmlElement::text).orElse("");
    }

    String attribute(String name) {
        return element.getAttribute(name);
    }
}
