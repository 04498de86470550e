//! Writes the rules of `www/drawing.css` into a drawing, as attributes of its elements.

use std::collections::BTreeSet;

use leaseline_engine::scenario::PictureTheme as Theme;
use quick_xml::Reader;
use quick_xml::events::{BytesStart, Event};
use simplecss::{AttributeOperator, PseudoClass, Rule, StyleSheet};

const THEME_CSS: &str = include_str!("../../../../www/tokens.css");
const DRAWING_CSS: &str = include_str!("../../../../www/drawing.css");
/// The fonts of a file. Some converters try only the first font, so the most common one leads.
const FONTS: &str = "Arial, 'Liberation Sans', Helvetica, 'DejaVu Sans Condensed', sans-serif";

// The openings of the blocks in `tokens.css`. The light theme's block also holds the defaults.
const LIGHT_BLOCK: &str = ":root {";
const DARK_BLOCK: &str = ":root[data-theme=\"dark\"] {";
const PRINT_BLOCK: &str = ":root[data-theme=\"print\"] {";

/// The properties that depend on the theme.
const COLORS: [&str; 3] = ["fill", "stroke", "stop-color"];
/// The properties of `drawing.css` that only the page has a use for. The others are SVG attributes.
const PAGE_ONLY: [&str; 8] = [
    "background",
    "display",
    "font-variant-numeric",
    "max-width",
    "outline",
    "paint-order",
    "pointer-events",
    "text-decoration",
];

/// A drawing that has its styles.
pub(super) struct Styled {
    pub svg: String,
    /// A `<style>` element with the dark colors for [`Theme::Auto`], and otherwise empty.
    pub dark_style: String,
}

/// Styles a drawing, and leaves out what cannot be seen. `svg` is the renderer's output, in which
/// every element has an end tag.
pub(super) fn apply(svg: &str, theme: Theme) -> Styled {
    let css = drawing_css(match theme {
        Theme::Light | Theme::Auto => LIGHT_BLOCK,
        Theme::Dark => DARK_BLOCK,
        Theme::Print => PRINT_BLOCK,
    });
    let mut writer = Writer {
        sheet: StyleSheet::parse(&css),
        used_rules: BTreeSet::new(),
        open: Vec::new(),
        svg: String::new(),
    };

    let mut reader = Reader::from_str(svg);
    loop {
        let start = reader.buffer_position() as usize;
        match reader.read_event() {
            Ok(Event::Start(tag)) => writer.open(&tag),
            Ok(Event::End(_)) => writer.close(),
            Ok(Event::Eof) | Err(_) => break,
            Ok(_) => writer.svg.push_str(&svg[start..reader.buffer_position() as usize]),
        }
    }
    let dark_style =
        if theme == Theme::Auto { dark_style(&writer.used_rules) } else { String::new() };
    Styled { svg: writer.svg, dark_style }
}

/// Copies a drawing, tag by tag.
struct Writer<'a> {
    /// The rules, from the weakest to the strongest.
    sheet: StyleSheet<'a>,
    /// The indexes of the rules that have matched.
    used_rules: BTreeSet<usize>,
    /// The current element, after its ancestors.
    open: Vec<Element>,
    svg: String,
}

struct Element {
    name: String,
    /// The values are escaped.
    attributes: Vec<Attribute>,
    /// The offset of the element in the output.
    start: usize,
    has_visible_child: bool,
}

struct Attribute {
    name: String,
    value: String,
}

impl Writer<'_> {
    fn open(&mut self, tag: &BytesStart<'_>) {
        let attributes = tag.attributes().flatten().map(|attribute| Attribute {
            name: attribute.key.into_inner().to_owned(),
            value: attribute.value.into_owned(),
        });
        self.open.push(Element {
            name: tag.name().into_inner().to_owned(),
            attributes: attributes.collect(),
            start: self.svg.len(),
            has_visible_child: false,
        });

        let rules = self.sheet.rules.iter().enumerate();
        let matching: Vec<_> =
            rules.filter(|(_, rule)| rule.selector.matches(&Lineage(&self.open))).collect();
        let Some(element) = self.open.last_mut() else { return };
        for (index, rule) in matching {
            self.used_rules.insert(index);
            for declaration in rule.declarations.iter().filter(|it| !PAGE_ONLY.contains(&it.name)) {
                element.set(declaration.name, declaration.value);
            }
        }

        self.svg += &format!("<{}", element.name);
        for Attribute { name, value } in &element.attributes {
            self.svg += &format!(" {name}=\"{value}\"");
        }
        self.svg.push('>');
    }

    fn close(&mut self) {
        let Some(element) = self.open.pop() else { return };
        if element.is_invisible() {
            self.svg.truncate(element.start);
            return;
        }
        self.svg += &format!("</{}>", element.name);
        if let Some(parent) = self.open.last_mut() {
            parent.has_visible_child |= element.name != "title";
        }
    }
}

impl Element {
    fn get(&self, name: &str) -> Option<&str> {
        self.attributes.iter().find(|it| it.name == name).map(|it| it.value.as_str())
    }

    fn set(&mut self, name: &str, value: &str) {
        self.attributes.retain(|it| it.name != name);
        self.attributes.push(Attribute { name: name.to_owned(), value: value.to_owned() });
    }

    /// Returns whether this is only a target for a pointer, or a group of such targets.
    fn is_invisible(&self) -> bool {
        let has_no_fill = matches!(self.get("fill"), Some("transparent" | "none"));
        let has_no_stroke = matches!(self.get("stroke"), None | Some("none"));
        (has_no_fill && has_no_stroke)
            || self.get("visibility") == Some("hidden")
            || (self.name == "g" && !self.has_visible_child)
    }
}

/// An element after its ancestors, which is all that our selectors look at.
struct Lineage<'a>(&'a [Element]);

impl simplecss::Element for Lineage<'_> {
    fn parent_element(&self) -> Option<Self> {
        let (_, ancestors) = self.0.split_last()?;
        (!ancestors.is_empty()).then_some(Self(ancestors))
    }

    fn prev_sibling_element(&self) -> Option<Self> {
        None
    }

    fn has_local_name(&self, name: &str) -> bool {
        self.0.last().is_some_and(|element| element.name == name)
    }

    fn attribute_matches(&self, name: &str, operator: AttributeOperator<'_>) -> bool {
        self.0.last().and_then(|element| element.get(name)).is_some_and(|it| operator.matches(it))
    }

    fn pseudo_class_matches(&self, _: PseudoClass<'_>) -> bool {
        false
    }
}

/// Returns a `<style>` element with the dark colors of some rules. It repeats those that are the same
/// in both themes too, because any rule overrides an attribute.
fn dark_style(indexes: &BTreeSet<usize>) -> String {
    let css = drawing_css(DARK_BLOCK);
    let sheet = StyleSheet::parse(&css);
    let colors_of = |rule: &Rule<'_>| {
        let colors = rule.declarations.iter().filter(|it| COLORS.contains(&it.name));
        let colors: String = colors.map(|it| format!("{}:{};", it.name, it.value)).collect();
        (!colors.is_empty()).then(|| format!("{}{{{colors}}}", rule.selector))
    };
    let rules: String =
        indexes.iter().filter_map(|index| colors_of(&sheet.rules[*index])).collect();
    format!("<style>@media (prefers-color-scheme:dark){{{rules}}}</style>")
}

/// Returns `drawing.css` with the variables of the block of `tokens.css` that starts with `block`.
fn drawing_css(block: &str) -> String {
    let mut css = DRAWING_CSS.replace("var(--sans)", FONTS);
    // The defaults come last, so they apply only where the theme has no value.
    for (name, value) in declarations(block).chain(declarations(LIGHT_BLOCK)) {
        css = css.replace(&format!("var({name})"), value);
    }
    css
}

/// Iterates over the names and values in the block of `tokens.css` that starts with `block`.
fn declarations(block: &str) -> impl Iterator<Item = (&'static str, &'static str)> {
    let rest = THEME_CSS.split_once(block).map_or("", |(_, rest)| rest);
    let body = rest.split_once('}').map_or("", |(body, _)| body);
    body.split(';')
        .filter_map(|declaration| declaration.trim().split_once(':'))
        .map(|(name, value)| (name, value.trim()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_stronger_rule_wins_and_invisible_targets_are_left_out() {
        let label = r#"<text class="t-strong halo stroke-only">a &amp; b</text>"#;
        let target = r#"<g><title>Step 1</title><rect class="reach"></rect></g>"#;
        let styled = apply(&format!(r#"<svg class="ll">{label}{target}</svg>"#), Theme::Auto);
        let document = roxmltree::Document::parse(&styled.svg).unwrap();
        let [text] = document.root_element().children().collect::<Vec<_>>()[..] else {
            panic!("{}", styled.svg)
        };
        assert_eq!(text.text(), Some("a & b"));
        let attributes = ["fill", "stroke", "font-weight"].map(|name| text.attribute(name));
        assert_eq!(attributes, [Some("none"), Some("#ffffff"), Some("600")]);
        assert!(styled.dark_style.contains("stroke:#16181b"));
        assert!(styled.dark_style.contains("fill:none"));
    }

    #[test]
    fn every_property_is_an_svg_attribute_or_only_for_the_page() {
        let css = drawing_css(LIGHT_BLOCK);
        let prefixes = ["fill", "stroke", "font-", "stop-", "text-anchor", "opacity", "visibility"];
        for rule in StyleSheet::parse(&css).rules {
            for name in rule.declarations.iter().map(|declaration| declaration.name) {
                let is_attribute = prefixes.iter().any(|prefix| name.starts_with(prefix));
                assert!(is_attribute || PAGE_ONLY.contains(&name), "{name}");
            }
        }
    }

    #[test]
    fn auto_and_dark_themes_have_the_same_colors() {
        let auto: Vec<_> = declarations(":root[data-theme=\"auto\"] {").collect();
        assert!(!auto.is_empty());
        assert_eq!(auto, declarations(DARK_BLOCK).collect::<Vec<_>>());
    }
}
