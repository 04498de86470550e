//! A single type-erased Yew component that memoizes render functions.
//!
//! Each component type adds 4 to 7 kB of lifecycle code to the WebAssembly binary. The page is
//! therefore built from *parts*: plain functions that rerun only when their properties change.

use std::any::Any;
use std::rc::Rc;
use yew::virtual_dom::{Key, VComp};
use yew::{Component, Context, Html, Properties};

/// Renders `props` with `draw`, and re-renders only when either of them changes.
pub fn part<P: PartialEq + 'static>(props: P, draw: fn(&P) -> Html) -> Html {
    VComp::new::<Memo>(memo(props, draw), None).into()
}

/// Renders a [`part`] with a key, for use in a list.
pub fn keyed<P: PartialEq + 'static>(key: impl Into<Key>, props: P, draw: fn(&P) -> Html) -> Html {
    VComp::new::<Memo>(memo(props, draw), Some(key.into())).into()
}

/// Renders a part to an HTML string.
pub(crate) async fn render<P: PartialEq + 'static>(props: P, draw: fn(&P) -> Html) -> String {
    let memo = MemoProps { view: Rc::new(View { props, draw }) };
    // Omit hydration markers.
    yew::LocalServerRenderer::<Memo>::with_props(memo).hydratable(false).render().await
}

/// Renders a part to an HTML string, outside a browser.
#[cfg(not(target_arch = "wasm32"))]
pub fn render_to_string<P: PartialEq + 'static>(props: P, draw: fn(&P) -> Html) -> String {
    pollster::block_on(render(props, draw))
}

fn memo<P: PartialEq + 'static>(props: P, draw: fn(&P) -> Html) -> Rc<MemoProps> {
    Rc::new(MemoProps { view: Rc::new(View { props, draw }) })
}

/// A type-erased render function with its properties.
trait Draw {
    fn draw(&self) -> Html;
    fn dyn_eq(&self, other: &dyn Draw) -> bool;
    fn as_any(&self) -> &dyn Any;
}

struct View<P> {
    props: P,
    draw: fn(&P) -> Html,
}

impl<P: PartialEq + 'static> Draw for View<P> {
    fn draw(&self) -> Html {
        (self.draw)(&self.props)
    }

    fn dyn_eq(&self, other: &dyn Draw) -> bool {
        // Different functions may take the same type of properties, so compare the functions too.
        let other = other.as_any().downcast_ref::<Self>();
        other.is_some_and(|other| {
            std::ptr::fn_addr_eq(other.draw, self.draw) && other.props == self.props
        })
    }

    fn as_any(&self) -> &dyn Any {
        self
    }
}

#[derive(Clone, Properties)]
struct MemoProps {
    view: Rc<dyn Draw>,
}

impl PartialEq for MemoProps {
    fn eq(&self, other: &Self) -> bool {
        Rc::ptr_eq(&self.view, &other.view) || self.view.dyn_eq(&*other.view)
    }
}

struct Memo;

impl Component for Memo {
    type Message = ();
    type Properties = MemoProps;

    fn create(_: &Context<Self>) -> Self {
        Self
    }

    fn view(&self, context: &Context<Self>) -> Html {
        context.props().view.draw()
    }
}
